#include "go_asm.h"
#include "textflag.h"

// This is compressPortable, step for step, and it takes the names from there.
#define SRC      SI
#define OUT      DI  // where the next byte is written
#define LAST     R8
#define BASE     R9
#define FINAL    R10 // the last place at which a copy may begin
#define READ     R11
#define I        AX
#define BYTES     BX  // the eight bytes at I
#define DISTANCE DX
#define PLACE    R12 // BASE + I
#define EARLIER  R13 // what the slot had

// SLOT puts the number of the slot for the low four bytes of BYTES in CX.
#define SLOT \
	IMUL3L $(const_lzfHashFactor-(1<<32)), BYTES, CX \
	SHRL   $(32-const_lzfHashBits), CX

// PROBE notes the bytes at I, and goes to found if they repeat.
#define PROBE \
	CMPQ I, FINAL                        \
	JGT  done                            \
	MOVQ (SRC)(I*1), BYTES               \
	SLOT                                 \
	MOVQ BYTES, DISTANCE                 \
	SHLQ $32, DISTANCE                   \
	LEAL (BASE)(I*1), PLACE              \
	ORQ  PLACE, DISTANCE                 \
	MOVQ (LAST)(CX*8), EARLIER           \
	MOVQ DISTANCE, (LAST)(CX*8)          \
	SUBQ EARLIER, DISTANCE               \
	CMPQ DISTANCE, $const_lzfMaxDistance \
	JLS  found

// func compressSSE2(last *[8192]uint64, base uint32, out, src []byte) (written, read int)
TEXT ·compressSSE2(SB), NOSPLIT, $0-80
	MOVQ last+0(FP), LAST
	MOVL base+8(FP), BASE
	MOVQ out_base+16(FP), OUT
	MOVQ src_base+40(FP), SRC
	MOVQ src_len+48(FP), FINAL
	SUBQ $const_lzfWord, FINAL
	XORL READ, READ
	XORL I, I
	PCALIGN $32

search:
	// What follows a copy repeats far more often than what follows a literal. So the first places have
	// branches of their own, which the processor predicts apart.
	PROBE
	INCQ I
	LEAQ 32(READ), R14

near:
	PROBE
	INCQ I
	PROBE
	INCQ I
	CMPQ I, R14
	JLT  near

far:
	// I is 33 behind READ at first, and the steps grow from here on.
	PROBE
	MOVQ I, CX
	SUBQ READ, CX
	SHRQ $5, CX
	ANDQ $31, CX
	LEAQ 1(I)(CX*1), I
	JMP  far

found:
	// R14 + EARLIER is the address of the earlier bytes, and R15 how their word differs.
	MOVL EARLIER, EARLIER
	MOVQ SRC, R14
	SUBQ BASE, R14
	MOVQ (R14)(EARLIER*1), R15
	XORQ BYTES, R15

	// The second place of the copy is noted, too.
	SHRQ $8, BYTES
	SLOT
	SHLQ $32, BYTES
	LEAQ 1(BYTES)(PLACE*1), BYTES
	MOVQ BYTES, (LAST)(CX*8)

	MOVQ I, CX
	SUBQ READ, CX
	JZ   copy

literals:
	// CX are left, of which BX go into this run. All 32 are moved if src has so many.
	MOVL    $const_lzfMaxLiterals, BX
	CMPQ    CX, BX
	CMOVQLT CX, BX
	LEAL    -1(BX), R12
	MOVB    R12, (OUT)
	INCQ    OUT
	SUBQ    BX, CX
	LEAQ    (const_lzfMaxLiterals-const_lzfWord)(READ), R12
	CMPQ    R12, FINAL
	JGT     lastLiterals
	MOVOU   (SRC)(READ*1), X0
	MOVOU   16(SRC)(READ*1), X1
	MOVOU   X0, (OUT)
	MOVOU   X1, 16(OUT)
	ADDQ    BX, OUT
	ADDQ    BX, READ
	TESTQ   CX, CX
	JNZ     literals

copy:
	// The low bytes of DISTANCE get the order that they have in out. CX becomes the length.
	DECL   DISTANCE
	ROLW   $8, DISTANCE
	TESTQ  R15, R15
	JZ     wholeWord
	TZCNTQ R15, CX // older processors run this as BSF, which gives the same for all but 0
	SHRL   $3, CX

shortCopy:
	ADDQ CX, I
	MOVQ I, READ
	SHLL $5, CX
	LEAL -(2<<5)(DISTANCE)(CX*1), DISTANCE
	MOVW DISTANCE, (OUT)
	ADDQ $2, OUT
	JMP  search

lastLiterals:
	// Fewer than 32 bytes of src are left, so this is the last run.
	MOVB (SRC)(READ*1), R12
	MOVB R12, (OUT)
	INCQ OUT
	INCQ READ
	CMPQ READ, I
	JLT  lastLiterals
	JMP  copy

wholeWord:
	// R14 and R13 are the two addresses, and R12 is the longest that the copy may be.
	ADDQ    EARLIER, R14
	LEAQ    (SRC)(I*1), R13
	LEAQ    const_lzfWord(FINAL), R12
	SUBQ    I, R12
	MOVL    $const_lzfMaxCopy, BX
	CMPQ    R12, BX
	CMOVQGT BX, R12
	MOVL    $const_lzfWord, CX

compare16:
	LEAQ     16(CX), R15
	CMPQ     R15, R12
	JGT      compare1
	MOVOU    (R13)(CX*1), X0
	MOVOU    (R14)(CX*1), X1
	PCMPEQB  X0, X1
	PMOVMSKB X1, BX
	XORL     $0xffff, BX
	JNZ      differ
	MOVQ     R15, CX
	JMP      compare16

compare1:
	CMPQ CX, R12
	JGE  measured
	MOVB (R13)(CX*1), BX
	CMPB BX, (R14)(CX*1)
	JNE  measured
	INCQ CX
	JMP  compare1

differ:
	TZCNTL BX, BX
	ADDQ   BX, CX

measured:
	CMPQ CX, $9
	JLT  shortCopy
	ADDQ CX, I
	MOVQ I, READ
	ORL  $(7<<5), DISTANCE
	MOVB DISTANCE, (OUT)
	SUBL $9, CX
	MOVB CX, 1(OUT)
	SHRL $8, DISTANCE
	MOVB DISTANCE, 2(OUT)
	ADDQ $3, OUT
	JMP  search

done:
	SUBQ out_base+16(FP), OUT
	MOVQ OUT, written+64(FP)
	MOVQ READ, read+72(FP)
	RET
