#include "textflag.h"

// FOLD moves 16 bytes on by a block, and adds those that stand there.
#define FOLD(AT, X) \
	MOVO      X, X5         \
	MOVOU     AT(SI), X6    \
	PCLMULQDQ $0x00, X4, X  \
	PCLMULQDQ $0x11, X4, X5 \
	PXOR      X6, X         \
	PXOR      X5, X

// func fold(dst *[64]byte, sum uint64, p *byte, blocks int, factors *[2]uint64)
TEXT ·fold(SB), NOSPLIT, $0-40
	MOVQ  dst+0(FP), DI
	MOVQ  sum+8(FP), X5
	MOVQ  p+16(FP), SI
	MOVQ  blocks+24(FP), CX
	MOVQ  factors+32(FP), AX
	MOVOU (AX), X4
	MOVOU (SI), X0
	MOVOU 16(SI), X1
	MOVOU 32(SI), X2
	MOVOU 48(SI), X3
	PXOR  X5, X0
	DECQ  CX

block:
	ADDQ  $64, SI
	FOLD(0, X0)
	FOLD(16, X1)
	FOLD(32, X2)
	FOLD(48, X3)
	DECQ  CX
	JNZ   block
	MOVOU X0, (DI)
	MOVOU X1, 16(DI)
	MOVOU X2, 32(DI)
	MOVOU X3, 48(DI)
	RET
