//go:build !purego

#include "textflag.h"

// SHA-256 (FIPS 180-4, 6.2.2) of eight messages, one in each 32-bit lane of the Y registers.
//
//	Y0-Y7  the working variables      DI  the state         R8   the message schedule, 64 vectors
//	Y8-Y15 temporaries                SI  the eight inputs  R9   the schedule of the current round
//	CX     remaining blocks           DX  offset in them    R10  the constant of the current round

DATA byteSwap<>+0(SB)/8, $0x0405060700010203
DATA byteSwap<>+8(SB)/8, $0x0c0d0e0f08090a0b
DATA byteSwap<>+16(SB)/8, $0x0405060700010203
DATA byteSwap<>+24(SB)/8, $0x0c0d0e0f08090a0b
GLOBL byteSwap<>(SB), RODATA|NOPTR, $32

// ROW reads four words of inputs i and i+4 into the halves of y, whose lower half is x.
#define ROW(i, x, y) \
	MOVQ        (8*i)(SI), AX; \
	MOVQ        (8*i+32)(SI), BX; \
	VMOVDQU     (AX)(DX*1), x; \
	VINSERTI128 $1, (BX)(DX*1), y, y; \
	VPSHUFB     byteSwap<>(SB), y, y

// LOAD transposes the next four words of all inputs into words t to t+3 of the schedule.
#define LOAD(t) \
	ROW(0, X8, Y8); \
	ROW(1, X9, Y9); \
	ROW(2, X10, Y10); \
	ROW(3, X11, Y11); \
	ADDQ        $16, DX; \
	VPUNPCKLDQ  Y9, Y8, Y12; \
	VPUNPCKHDQ  Y9, Y8, Y13; \
	VPUNPCKLDQ  Y11, Y10, Y14; \
	VPUNPCKHDQ  Y11, Y10, Y15; \
	VPUNPCKLQDQ Y14, Y12, Y8; \
	VPUNPCKHQDQ Y14, Y12, Y9; \
	VPUNPCKLQDQ Y15, Y13, Y10; \
	VPUNPCKHQDQ Y15, Y13, Y11; \
	VMOVDQA     Y8, (32*t)(R8); \
	VMOVDQA     Y9, (32*t+32)(R8); \
	VMOVDQA     Y10, (32*t+64)(R8); \
	VMOVDQA     Y11, (32*t+96)(R8)

#define W(t) (32*(t))(R9)

#define ROUND(t, a, b, c, d, e, f, g, h) \
	VPBROADCASTD (4*t)(R10), Y8; \
	VPADDD       W(t), Y8, Y8; \
	VPADDD       Y8, h, h; \
	CH(e, f, g); \
	VPADDD       Y8, h, h; \
	SUM(e, 6, 11, 25); \
	VPADDD       Y8, h, h; \
	VPADDD       h, d, d; \
	MAJ(a, b, c); \
	VPADDD       Y8, h, h; \
	SUM(a, 2, 13, 22); \
	VPADDD       Y8, h, h

// EXPANDING_ROUND also computes the word that is needed 16 rounds later.
#define EXPANDING_ROUND(t, a, b, c, d, e, f, g, h) \
	ROUND(t, a, b, c, d, e, f, g, h); \
	VMOVDQA W(t+1), Y11; \
	SIGMA(Y11, 7, 18, 3); \
	VPADDD  W(t), Y8, Y12; \
	VPADDD  W(t+9), Y12, Y12; \
	VMOVDQA W(t+14), Y11; \
	SIGMA(Y11, 17, 19, 10); \
	VPADDD  Y8, Y12, Y12; \
	VMOVDQA Y12, W(t+16)

// ROUNDS repeats a kind of round up to the round with the number end.
#define ROUNDS(label, round, end) \
	LEAQ (32*end)(R8), AX; \
label: \
	round(0, Y0, Y1, Y2, Y3, Y4, Y5, Y6, Y7); \
	round(1, Y7, Y0, Y1, Y2, Y3, Y4, Y5, Y6); \
	round(2, Y6, Y7, Y0, Y1, Y2, Y3, Y4, Y5); \
	round(3, Y5, Y6, Y7, Y0, Y1, Y2, Y3, Y4); \
	round(4, Y4, Y5, Y6, Y7, Y0, Y1, Y2, Y3); \
	round(5, Y3, Y4, Y5, Y6, Y7, Y0, Y1, Y2); \
	round(6, Y2, Y3, Y4, Y5, Y6, Y7, Y0, Y1); \
	round(7, Y1, Y2, Y3, Y4, Y5, Y6, Y7, Y0); \
	ADDQ $256, R9; \
	ADDQ $32, R10; \
	CMPQ R9, AX; \
	JNE  label

#define EACH_WORD(op) op(0, Y0); op(1, Y1); op(2, Y2); op(3, Y3); op(4, Y4); op(5, Y5); op(6, Y6); op(7, Y7)
#define READ(i, y) VMOVDQU (32*i)(DI), y
#define ACCUMULATE(i, y) VPADDD (32*i)(DI), y, y; VMOVDQU y, (32*i)(DI)

// BLOCKS is the body of both functions. Each defines its own CH, MAJ, SUM and SIGMA: the functions
// of FIPS 180-4, 4.1.2, which leave their result in Y8 and may change Y9 and Y10.
#define BLOCKS \
	LEAQ 31(SP), R8; \
	ANDQ $-32, R8; \
	XORL DX, DX; \
	EACH_WORD(READ); \
block: \
	LOAD(0); \
	LOAD(4); \
	LOAD(8); \
	LOAD(12); \
	MOVQ R8, R9; \
	LEAQ ·shaK(SB), R10; \
	ROUNDS(early, EXPANDING_ROUND, 48); \
	ROUNDS(late, ROUND, 64); \
	EACH_WORD(ACCUMULATE); \
	DECQ CX; \
	JNZ  block; \
	VZEROUPPER

#define XOR_SHIFTED(shift, n, x) shift $(n), x, Y9; VPXOR Y9, Y8, Y8
#define XOR_ROTATED(n, x) XOR_SHIFTED(VPSRLD, n, x); XOR_SHIFTED(VPSLLD, 32-n, x)
#define CH(x, y, z) VPXOR y, z, Y8; VPAND x, Y8, Y8; VPXOR z, Y8, Y8
#define MAJ(x, y, z) VPXOR y, z, Y8; VPAND y, z, Y9; VPAND x, Y8, Y8; VPXOR Y9, Y8, Y8
#define SIGMA(x, i, j, k) VPSRLD $k, x, Y8; XOR_ROTATED(i, x); XOR_ROTATED(j, x)
#define SUM(x, i, j, k) SIGMA(x, i, j, k); XOR_SHIFTED(VPSLLD, 32-k, x)

// func sha256AVX2(state *laneStates, at *[shaLanes]*byte, blocks int)
TEXT ·sha256AVX2(SB), 0, $2080-24
	MOVQ state+0(FP), DI
	MOVQ at+8(FP), SI
	MOVQ blocks+16(FP), CX
	BLOCKS
	RET

#undef CH
#undef MAJ
#undef SIGMA
#undef SUM

// The operand of VPTERNLOGD is a truth table; 0x96 is the exclusive or of three values.
#define CH(x, y, z) VMOVDQA x, Y8; VPTERNLOGD $0xca, z, y, Y8
#define MAJ(x, y, z) VMOVDQA z, Y8; VPTERNLOGD $0xe8, x, y, Y8
#define SIGMA(x, i, j, k) VPRORD $i, x, Y8; VPRORD $j, x, Y9; VPSRLD $k, x, Y10; VPTERNLOGD $0x96, Y10, Y9, Y8
#define SUM(x, i, j, k) VPRORD $i, x, Y8; VPRORD $j, x, Y9; VPRORD $k, x, Y10; VPTERNLOGD $0x96, Y10, Y9, Y8

// func sha256AVX512(state *laneStates, at *[shaLanes]*byte, blocks int)
TEXT ·sha256AVX512(SB), 0, $2080-24
	MOVQ state+0(FP), DI
	MOVQ at+8(FP), SI
	MOVQ blocks+16(FP), CX
	BLOCKS
	RET
