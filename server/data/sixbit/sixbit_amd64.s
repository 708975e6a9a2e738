#include "textflag.h"

// spread makes four bytes of three, a b b c, so that each 16 bits have two whole numbers. The upper
// half is loaded from byte 8 and not 12, or it would reach beyond the block.
DATA spread<>+0(SB)/8, $0x0504040302010100
DATA spread<>+8(SB)/8, $0x0b0a0a0908070706
DATA spread<>+16(SB)/8, $0x0908080706050504
DATA spread<>+24(SB)/8, $0x0f0e0e0d0c0b0b0a
GLOBL spread<>(SB), RODATA|NOPTR, $32

// squeeze drops every fourth byte. The first four bytes of the upper half go to its end, where the
// lower half has room for them.
DATA squeeze<>+0(SB)/8, $0x0908060504020100
DATA squeeze<>+8(SB)/8, $0x808080800e0d0c0a
DATA squeeze<>+16(SB)/8, $0x0e0d0c0a09080605
DATA squeeze<>+24(SB)/8, $0x0402010080808080
GLOBL squeeze<>(SB), RODATA|NOPTR, $32

// FILL repeats 32 bits all over a register.
#define FILL(BITS, Y) \
	MOVL         BITS, AX \
	VMOVD        AX, X0   \
	VPBROADCASTD X0, Y

// func raiseAVX2(numbers, packed *byte, blocks int)
TEXT ·raiseAVX2(SB), NOSPLIT, $0-24
	MOVQ    numbers+0(FP), DI
	MOVQ    packed+8(FP), SI
	MOVQ    blocks+16(FP), CX
	VMOVDQU spread<>(SB), Y4
	FILL($0x00010010, Y5)
	FILL($0x003f003f, Y6)
	FILL($0x3f003f00, Y7)

block:
	VMOVDQU     (SI), X0
	VINSERTI128 $1, 8(SI), Y0, Y0
	VPSHUFB     Y4, Y0, Y0
	VPMULLW     Y5, Y0, Y0 // now all pairs are in the upper 12 bits of 16
	VPSRLW      $4, Y0, Y1
	VPSRLW      $2, Y0, Y0
	VPAND       Y6, Y1, Y1
	VPAND       Y7, Y0, Y0
	VPOR        Y1, Y0, Y0
	VPMAXUB     (DI), Y0, Y0
	VMOVDQU     Y0, (DI)
	ADDQ        $24, SI
	ADDQ        $32, DI
	DECQ        CX
	JNZ         block
	VZEROUPPER
	RET

// func packAVX2(packed, numbers *byte, blocks int)
TEXT ·packAVX2(SB), NOSPLIT, $0-24
	MOVQ    packed+0(FP), DI
	MOVQ    numbers+8(FP), SI
	MOVQ    blocks+16(FP), CX
	VMOVDQU squeeze<>(SB), Y4
	FILL($0x40014001, Y5)
	FILL($0x10000001, Y6)

block:
	VPMADDUBSW   (SI), Y5, Y0 // a + 64b
	VPMADDWD     Y6, Y0, Y0   // ab + 4096cd
	VPSHUFB      Y4, Y0, Y0
	VEXTRACTI128 $1, Y0, X1
	VPBLENDD     $8, X1, X0, X0
	VMOVDQU      X0, (DI)
	VMOVQ        X1, 16(DI)
	ADDQ         $32, SI
	ADDQ         $24, DI
	DECQ         CX
	JNZ          block
	VZEROUPPER
	RET

// COUNT adds 1 to each byte of SEEN where the block in Y0 has the VALUE: a byte that is equal compares as -1.
#define COUNT(VALUE, SEEN) \
	VPCMPEQB VALUE, Y0, Y1 \
	VPSUBB   Y1, SEEN, SEEN

// TOTAL leaves the sum of all bytes of SEEN in AX. Y2 is 0.
#define TOTAL(SEEN) \
	VPSADBW      Y2, SEEN, Y0 \
	VEXTRACTI128 $1, Y0, X1   \
	VPADDQ       X1, X0, X0   \
	VPSRLDQ      $8, X0, X1   \
	VPADDQ       X1, X0, X0   \
	VMOVQ        X0, AX

// func countAVX2(numbers *byte, blocks, first int) (seen [4]int)
TEXT ·countAVX2(SB), NOSPLIT, $0-56
	MOVQ         numbers+0(FP), SI
	MOVQ         blocks+8(FP), CX
	MOVQ         first+16(FP), AX
	VMOVD        AX, X0
	VPBROADCASTB X0, Y4
	FILL($0x01010101, Y1)
	VPADDB       Y1, Y4, Y5
	VPADDB       Y1, Y5, Y6
	VPADDB       Y1, Y6, Y7
	VPXOR        Y2, Y2, Y2
	VMOVDQA      Y2, Y8
	VMOVDQA      Y2, Y9
	VMOVDQA      Y2, Y10
	VMOVDQA      Y2, Y11

block:
	VMOVDQU (SI), Y0
	COUNT(Y4, Y8)
	COUNT(Y5, Y9)
	COUNT(Y6, Y10)
	COUNT(Y7, Y11)
	ADDQ    $32, SI
	DECQ    CX
	JNZ     block
	TOTAL(Y8)
	MOVQ    AX, seen_0+24(FP)
	TOTAL(Y9)
	MOVQ    AX, seen_1+32(FP)
	TOTAL(Y10)
	MOVQ    AX, seen_2+40(FP)
	TOTAL(Y11)
	MOVQ    AX, seen_3+48(FP)
	VZEROUPPER
	RET
