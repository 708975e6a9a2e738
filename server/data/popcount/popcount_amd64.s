#include "textflag.h"

// func countAVX512(p *byte, blocks int) int
//
// Z0 to Z3 each add up eight counts of 64 bits: four sums that do not wait for each other.
TEXT ·countAVX512(SB), NOSPLIT, $0-24
	MOVQ   p+0(FP), SI
	MOVQ   blocks+8(FP), CX
	VPXORQ Z0, Z0, Z0
	VPXORQ Z1, Z1, Z1
	VPXORQ Z2, Z2, Z2
	VPXORQ Z3, Z3, Z3

block:
	VPOPCNTQ (SI), Z4
	VPOPCNTQ 64(SI), Z5
	VPOPCNTQ 128(SI), Z6
	VPOPCNTQ 192(SI), Z7
	VPADDQ   Z4, Z0, Z0
	VPADDQ   Z5, Z1, Z1
	VPADDQ   Z6, Z2, Z2
	VPADDQ   Z7, Z3, Z3
	ADDQ     $256, SI
	DECQ     CX
	JNZ      block

	// The 32 counts become one: half of the register is added to the other half, three times.
	VPADDQ        Z1, Z0, Z0
	VPADDQ        Z3, Z2, Z2
	VPADDQ        Z2, Z0, Z0
	VEXTRACTI64X4 $1, Z0, Y1
	VPADDQ        Y1, Y0, Y0
	VEXTRACTI128  $1, Y0, X1
	VPADDQ        X1, X0, X0
	VPSRLDQ       $8, X0, X1
	VPADDQ        X1, X0, X0
	VMOVQ         X0, AX
	VZEROUPPER
	MOVQ          AX, ret+16(FP)
	RET

DATA lowHalves<>+0(SB)/8, $0x0f0f0f0f0f0f0f0f
GLOBL lowHalves<>(SB), RODATA|NOPTR, $8

// How many bits are set in 0, 1, 2, … 15.
DATA bitsOfHalves<>+0(SB)/8, $0x0302020102010100
DATA bitsOfHalves<>+8(SB)/8, $0x0403030203020201
GLOBL bitsOfHalves<>(SB), RODATA|NOPTR, $16

// ADD adds up the bits of a, b and sum at each of 256 places: sum becomes the lower bit of the
// result there, and carry the higher one.
#define ADD(a, b, sum, carry) \
	VPXOR a, b, Y14         \
	VPAND a, b, carry       \
	VPAND Y14, sum, Y15     \
	VPXOR Y14, sum, sum     \
	VPOR  Y15, carry, carry

// ADD64 does that with 64 bytes of the string, and the sum in Y4.
#define ADD64(at, carry) \
	VMOVDQU at(SI), Y12    \
	VMOVDQU at+32(SI), Y13 \
	ADD(Y12, Y13, Y4, carry)

// COUNT looks up how many bits are set in each half of each byte of x, and adds them to the four
// numbers in Y3.
#define COUNT(x) \
	VPAND   Y0, x, Y12   \
	VPSRLW  $4, x, x     \
	VPAND   Y0, x, x     \
	VPSHUFB Y12, Y1, Y12 \
	VPSHUFB x, Y1, x     \
	VPADDB  Y12, x, x    \
	VPSADBW Y2, x, x     \
	VPADDQ  x, Y3, Y3

// func countAVX2(p *byte, blocks int) int
//
// To look bits up takes longer than to add them up, so a block of 256 bytes is first made one of
// 32, in which each bit stands for eight. The bits in Y4, Y5 and Y6 are carried from block to
// block; in the end they stand for one, two and four.
TEXT ·countAVX2(SB), NOSPLIT, $0-24
	MOVQ           p+0(FP), SI
	MOVQ           blocks+8(FP), CX
	VPBROADCASTQ   lowHalves<>(SB), Y0
	VBROADCASTI128 bitsOfHalves<>(SB), Y1
	VPXOR          Y2, Y2, Y2
	VPXOR          Y3, Y3, Y3
	VPXOR          Y4, Y4, Y4
	VPXOR          Y5, Y5, Y5
	VPXOR          Y6, Y6, Y6

block:
	ADD64(0, Y7)
	ADD64(64, Y8)
	ADD(Y7, Y8, Y5, Y9)
	ADD64(128, Y7)
	ADD64(192, Y8)
	ADD(Y7, Y8, Y5, Y10)
	ADD(Y9, Y10, Y6, Y7)
	COUNT(Y7)
	ADDQ $256, SI
	DECQ CX
	JNZ  block

	VPSLLQ $1, Y3, Y3
	COUNT(Y6)
	VPSLLQ $1, Y3, Y3
	COUNT(Y5)
	VPSLLQ $1, Y3, Y3
	COUNT(Y4)
	VEXTRACTI128 $1, Y3, X4
	VPADDQ       X4, X3, X3
	VPSRLDQ      $8, X3, X4
	VPADDQ       X4, X3, X3
	VMOVQ        X3, AX
	VZEROUPPER
	MOVQ         AX, ret+16(FP)
	RET
