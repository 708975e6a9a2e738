#include "textflag.h"

// COMBINE is the body of a function that takes dst, a, b and the number of blocks. All of a block
// is read before any of it is written: dst may be a or b.
#define COMBINE(OP) \
	MOVQ dst+0(FP), DI     \
	MOVQ a+8(FP), SI       \
	MOVQ b+16(FP), DX      \
	MOVQ blocks+24(FP), CX \
block:                     \
	VMOVDQU (SI), Y0       \
	VMOVDQU 32(SI), Y1     \
	VMOVDQU 64(SI), Y2     \
	VMOVDQU 96(SI), Y3     \
	OP      (DX), Y0, Y0   \
	OP      32(DX), Y1, Y1 \
	OP      64(DX), Y2, Y2 \
	OP      96(DX), Y3, Y3 \
	VMOVDQU Y0, (DI)       \
	VMOVDQU Y1, 32(DI)     \
	VMOVDQU Y2, 64(DI)     \
	VMOVDQU Y3, 96(DI)     \
	ADDQ    $128, SI       \
	ADDQ    $128, DX       \
	ADDQ    $128, DI       \
	DECQ    CX             \
	JNZ     block          \
	VZEROUPPER             \
	RET

// func andAVX2(dst, a, b *byte, blocks int)
TEXT ·andAVX2(SB), NOSPLIT, $0-32
	COMBINE(VPAND)

// func orAVX2(dst, a, b *byte, blocks int)
TEXT ·orAVX2(SB), NOSPLIT, $0-32
	COMBINE(VPOR)

// func xorAVX2(dst, a, b *byte, blocks int)
TEXT ·xorAVX2(SB), NOSPLIT, $0-32
	COMBINE(VPXOR)
