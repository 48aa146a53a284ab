//go:build !purego

#include "textflag.h"

// func cpuid(leaf, subleaf uint32) (a, b, c, d uint32)
TEXT ·cpuid(SB), NOSPLIT, $0-24
	MOVL leaf+0(FP), AX
	MOVL subleaf+4(FP), CX
	CPUID
	MOVL AX, a+8(FP)
	MOVL BX, b+12(FP)
	MOVL CX, c+16(FP)
	MOVL DX, d+20(FP)
	RET

// The last round of encryption is SubBytes, ShiftRows and the key. With equal columns and no key only
// SubBytes is left.
//
// func subWord(w uint32) uint32
TEXT ·subWord(SB), NOSPLIT, $0-12
	MOVL       w+0(FP), AX
	MOVQ       AX, X0
	PSHUFD     $0, X0, X0
	PXOR       X1, X1
	AESENCLAST X1, X0
	MOVQ       X0, AX
	MOVL       AX, ret+8(FP)
	RET

// func invMixColumns(dst, src *[16]byte)
TEXT ·invMixColumns(SB), NOSPLIT, $0-16
	MOVQ   dst+0(FP), DI
	MOVQ   src+8(FP), SI
	MOVUPS (SI), X0
	AESIMC X0, X0
	MOVUPS X0, (DI)
	PXOR   X0, X0
	RET

// One instruction on eight blocks with the same key. Who uses this clears X8 at the end: the next signal
// would save the key in memory.
#define ALL(OP, KEY) \
	MOVUPS KEY, X8 \
	OP     X8, X0  \
	OP     X8, X1  \
	OP     X8, X2  \
	OP     X8, X3  \
	OP     X8, X4  \
	OP     X8, X5  \
	OP     X8, X6  \
	OP     X8, X7

#define XORIN(MEM, X) \
	MOVUPS MEM, X8 \
	PXOR   X8, X

// func encryptLanes(keys *roundKeys, rounds int, at *[lanes]*byte, blocks int)
TEXT ·encryptLanes(SB), NOSPLIT, $0-32
	MOVQ keys+0(FP), AX
	MOVQ rounds+8(FP), BX
	MOVQ at+16(FP), DX
	MOVQ blocks+24(FP), CX
	MOVQ 0(DX), SI
	MOVQ 8(DX), DI
	MOVQ 16(DX), R8
	MOVQ 24(DX), R9
	MOVQ 32(DX), R10
	MOVQ 40(DX), R11
	MOVQ 48(DX), R12
	MOVQ 56(DX), R13

	// The block before is the initialization vector.
	MOVUPS (SI), X0
	MOVUPS (DI), X1
	MOVUPS (R8), X2
	MOVUPS (R9), X3
	MOVUPS (R10), X4
	MOVUPS (R11), X5
	MOVUPS (R12), X6
	MOVUPS (R13), X7
	MOVQ   $16, DX
	TESTQ  CX, CX
	JZ     done

block:
	XORIN((SI)(DX*1), X0)
	XORIN((DI)(DX*1), X1)
	XORIN((R8)(DX*1), X2)
	XORIN((R9)(DX*1), X3)
	XORIN((R10)(DX*1), X4)
	XORIN((R11)(DX*1), X5)
	XORIN((R12)(DX*1), X6)
	XORIN((R13)(DX*1), X7)
	ALL(PXOR, 0(AX))
	ALL(AESENC, 16(AX))
	ALL(AESENC, 32(AX))
	ALL(AESENC, 48(AX))
	ALL(AESENC, 64(AX))
	ALL(AESENC, 80(AX))
	ALL(AESENC, 96(AX))
	ALL(AESENC, 112(AX))
	ALL(AESENC, 128(AX))
	ALL(AESENC, 144(AX))
	CMPQ BX, $12
	JLT  last128
	ALL(AESENC, 160(AX))
	ALL(AESENC, 176(AX))
	JEQ  last192
	ALL(AESENC, 192(AX))
	ALL(AESENC, 208(AX))
	ALL(AESENCLAST, 224(AX))
	JMP  store

last192:
	ALL(AESENCLAST, 192(AX))
	JMP store

last128:
	ALL(AESENCLAST, 160(AX))

store:
	MOVUPS X0, (SI)(DX*1)
	MOVUPS X1, (DI)(DX*1)
	MOVUPS X2, (R8)(DX*1)
	MOVUPS X3, (R9)(DX*1)
	MOVUPS X4, (R10)(DX*1)
	MOVUPS X5, (R11)(DX*1)
	MOVUPS X6, (R12)(DX*1)
	MOVUPS X7, (R13)(DX*1)
	ADDQ   $16, DX
	DECQ   CX
	JNZ    block

done:
	PXOR X8, X8
	RET

// func decryptBlocks(keys *roundKeys, rounds int, dst, src *byte, blocks int)
TEXT ·decryptBlocks(SB), NOSPLIT, $0-40
	MOVQ   keys+0(FP), AX
	MOVQ   rounds+8(FP), BX
	MOVQ   dst+16(FP), DI
	MOVQ   src+24(FP), SI
	MOVQ   blocks+32(FP), CX
	MOVUPS -16(SI), X9       // the encrypted block before
	SUBQ   $8, CX
	JLT    few

eight:
	MOVUPS (SI), X0
	MOVUPS 16(SI), X1
	MOVUPS 32(SI), X2
	MOVUPS 48(SI), X3
	MOVUPS 64(SI), X4
	MOVUPS 80(SI), X5
	MOVUPS 96(SI), X6
	MOVUPS 112(SI), X7
	ALL(PXOR, 0(AX))
	ALL(AESDEC, 16(AX))
	ALL(AESDEC, 32(AX))
	ALL(AESDEC, 48(AX))
	ALL(AESDEC, 64(AX))
	ALL(AESDEC, 80(AX))
	ALL(AESDEC, 96(AX))
	ALL(AESDEC, 112(AX))
	ALL(AESDEC, 128(AX))
	ALL(AESDEC, 144(AX))
	CMPQ BX, $12
	JLT  last128
	ALL(AESDEC, 160(AX))
	ALL(AESDEC, 176(AX))
	JEQ  last192
	ALL(AESDEC, 192(AX))
	ALL(AESDEC, 208(AX))
	ALL(AESDECLAST, 224(AX))
	JMP  store

last192:
	ALL(AESDECLAST, 192(AX))
	JMP store

last128:
	ALL(AESDECLAST, 160(AX))

store:
	// All of src is read before dst is written: they may be the same.
	PXOR   X9, X0
	XORIN(0(SI), X1)
	XORIN(16(SI), X2)
	XORIN(32(SI), X3)
	XORIN(48(SI), X4)
	XORIN(64(SI), X5)
	XORIN(80(SI), X6)
	XORIN(96(SI), X7)
	MOVUPS 112(SI), X9
	MOVUPS X0, (DI)
	MOVUPS X1, 16(DI)
	MOVUPS X2, 32(DI)
	MOVUPS X3, 48(DI)
	MOVUPS X4, 64(DI)
	MOVUPS X5, 80(DI)
	MOVUPS X6, 96(DI)
	MOVUPS X7, 112(DI)
	ADDQ   $128, SI
	ADDQ   $128, DI
	SUBQ   $8, CX
	JGE    eight

few:
	ADDQ $8, CX
	JZ   done

	// The last key is at DX.
	MOVQ BX, DX
	SHLQ $4, DX
	ADDQ AX, DX

one:
	MOVUPS (SI), X0
	MOVUPS X0, X10
	XORIN(0(AX), X0)
	LEAQ   16(AX), R8

round:
	MOVUPS     (R8), X8
	AESDEC     X8, X0
	ADDQ       $16, R8
	CMPQ       R8, DX
	JNE        round
	MOVUPS     (DX), X8
	AESDECLAST X8, X0
	PXOR       X9, X0
	MOVUPS     X10, X9
	MOVUPS     X0, (DI)
	ADDQ       $16, SI
	ADDQ       $16, DI
	DECQ       CX
	JNZ        one

done:
	PXOR X8, X8
	RET
