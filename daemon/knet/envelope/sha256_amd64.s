//go:build !purego

#include "textflag.h"

// The constants of FIPS 180-4, 4.2.2.
DATA shaK<>+0(SB)/4, $0x428a2f98
DATA shaK<>+4(SB)/4, $0x71374491
DATA shaK<>+8(SB)/4, $0xb5c0fbcf
DATA shaK<>+12(SB)/4, $0xe9b5dba5
DATA shaK<>+16(SB)/4, $0x3956c25b
DATA shaK<>+20(SB)/4, $0x59f111f1
DATA shaK<>+24(SB)/4, $0x923f82a4
DATA shaK<>+28(SB)/4, $0xab1c5ed5
DATA shaK<>+32(SB)/4, $0xd807aa98
DATA shaK<>+36(SB)/4, $0x12835b01
DATA shaK<>+40(SB)/4, $0x243185be
DATA shaK<>+44(SB)/4, $0x550c7dc3
DATA shaK<>+48(SB)/4, $0x72be5d74
DATA shaK<>+52(SB)/4, $0x80deb1fe
DATA shaK<>+56(SB)/4, $0x9bdc06a7
DATA shaK<>+60(SB)/4, $0xc19bf174
DATA shaK<>+64(SB)/4, $0xe49b69c1
DATA shaK<>+68(SB)/4, $0xefbe4786
DATA shaK<>+72(SB)/4, $0x0fc19dc6
DATA shaK<>+76(SB)/4, $0x240ca1cc
DATA shaK<>+80(SB)/4, $0x2de92c6f
DATA shaK<>+84(SB)/4, $0x4a7484aa
DATA shaK<>+88(SB)/4, $0x5cb0a9dc
DATA shaK<>+92(SB)/4, $0x76f988da
DATA shaK<>+96(SB)/4, $0x983e5152
DATA shaK<>+100(SB)/4, $0xa831c66d
DATA shaK<>+104(SB)/4, $0xb00327c8
DATA shaK<>+108(SB)/4, $0xbf597fc7
DATA shaK<>+112(SB)/4, $0xc6e00bf3
DATA shaK<>+116(SB)/4, $0xd5a79147
DATA shaK<>+120(SB)/4, $0x06ca6351
DATA shaK<>+124(SB)/4, $0x14292967
DATA shaK<>+128(SB)/4, $0x27b70a85
DATA shaK<>+132(SB)/4, $0x2e1b2138
DATA shaK<>+136(SB)/4, $0x4d2c6dfc
DATA shaK<>+140(SB)/4, $0x53380d13
DATA shaK<>+144(SB)/4, $0x650a7354
DATA shaK<>+148(SB)/4, $0x766a0abb
DATA shaK<>+152(SB)/4, $0x81c2c92e
DATA shaK<>+156(SB)/4, $0x92722c85
DATA shaK<>+160(SB)/4, $0xa2bfe8a1
DATA shaK<>+164(SB)/4, $0xa81a664b
DATA shaK<>+168(SB)/4, $0xc24b8b70
DATA shaK<>+172(SB)/4, $0xc76c51a3
DATA shaK<>+176(SB)/4, $0xd192e819
DATA shaK<>+180(SB)/4, $0xd6990624
DATA shaK<>+184(SB)/4, $0xf40e3585
DATA shaK<>+188(SB)/4, $0x106aa070
DATA shaK<>+192(SB)/4, $0x19a4c116
DATA shaK<>+196(SB)/4, $0x1e376c08
DATA shaK<>+200(SB)/4, $0x2748774c
DATA shaK<>+204(SB)/4, $0x34b0bcb5
DATA shaK<>+208(SB)/4, $0x391c0cb3
DATA shaK<>+212(SB)/4, $0x4ed8aa4a
DATA shaK<>+216(SB)/4, $0x5b9cca4f
DATA shaK<>+220(SB)/4, $0x682e6ff3
DATA shaK<>+224(SB)/4, $0x748f82ee
DATA shaK<>+228(SB)/4, $0x78a5636f
DATA shaK<>+232(SB)/4, $0x84c87814
DATA shaK<>+236(SB)/4, $0x8cc70208
DATA shaK<>+240(SB)/4, $0x90befffa
DATA shaK<>+244(SB)/4, $0xa4506ceb
DATA shaK<>+248(SB)/4, $0xbef9a3f7
DATA shaK<>+252(SB)/4, $0xc67178f2
GLOBL shaK<>(SB), RODATA|NOPTR, $256

DATA shaSwap<>+0(SB)/8, $0x0405060700010203
DATA shaSwap<>+8(SB)/8, $0x0c0d0e0f08090a0b
GLOBL shaSwap<>(SB), RODATA|NOPTR, $16

// LOAD reads four words of the message.
#define LOAD(MEM, M) \
	MOVOU  MEM, M \
	PSHUFB X14, M

// ROUNDS does four rounds with the words in M. FEBA and HGDC are the state.
#define ROUNDS(K, M, FEBA, HGDC) \
	MOVO        M, X0          \
	PADDL       K(AX), X0      \
	SHA256RNDS2 X0, FEBA, HGDC \
	PSHUFD      $0x0e, X0, X0  \
	SHA256RNDS2 X0, HGDC, FEBA

// NEXT replaces the oldest four words, M0, by the next four. M3 are the last.
#define NEXT(M0, M1, M2, M3) \
	SHA256MSG1 M1, M0      \
	MOVO       M3, X13     \
	PALIGNR    $4, M2, X13 \
	PADDL      X13, M0     \
	SHA256MSG2 M3, M0

// func sha256Pair(s0, s1 *shaState, p0, p1 *byte, blocks int)
TEXT ·sha256Pair(SB), NOSPLIT, $64-40
	MOVQ  s0+0(FP), R8
	MOVQ  s1+8(FP), R9
	MOVQ  p0+16(FP), SI
	MOVQ  p1+24(FP), DI
	MOVQ  blocks+32(FP), CX
	LEAQ  shaK<>(SB), AX
	MOVOU shaSwap<>(SB), X14
	MOVOU (R8), X1
	MOVOU 16(R8), X2
	MOVOU (R9), X7
	MOVOU 16(R9), X8

block:
	MOVOU X1, 0(SP)
	MOVOU X2, 16(SP)
	MOVOU X7, 32(SP)
	MOVOU X8, 48(SP)

	LOAD(0(SI), X3)
	LOAD(0(DI), X9)
	ROUNDS(0, X3, X1, X2)
	ROUNDS(0, X9, X7, X8)

	LOAD(16(SI), X4)
	LOAD(16(DI), X10)
	ROUNDS(16, X4, X1, X2)
	ROUNDS(16, X10, X7, X8)

	LOAD(32(SI), X5)
	LOAD(32(DI), X11)
	ROUNDS(32, X5, X1, X2)
	ROUNDS(32, X11, X7, X8)

	LOAD(48(SI), X6)
	LOAD(48(DI), X12)
	ROUNDS(48, X6, X1, X2)
	ROUNDS(48, X12, X7, X8)

	NEXT(X3, X4, X5, X6)
	NEXT(X9, X10, X11, X12)
	ROUNDS(64, X3, X1, X2)
	ROUNDS(64, X9, X7, X8)

	NEXT(X4, X5, X6, X3)
	NEXT(X10, X11, X12, X9)
	ROUNDS(80, X4, X1, X2)
	ROUNDS(80, X10, X7, X8)

	NEXT(X5, X6, X3, X4)
	NEXT(X11, X12, X9, X10)
	ROUNDS(96, X5, X1, X2)
	ROUNDS(96, X11, X7, X8)

	NEXT(X6, X3, X4, X5)
	NEXT(X12, X9, X10, X11)
	ROUNDS(112, X6, X1, X2)
	ROUNDS(112, X12, X7, X8)

	NEXT(X3, X4, X5, X6)
	NEXT(X9, X10, X11, X12)
	ROUNDS(128, X3, X1, X2)
	ROUNDS(128, X9, X7, X8)

	NEXT(X4, X5, X6, X3)
	NEXT(X10, X11, X12, X9)
	ROUNDS(144, X4, X1, X2)
	ROUNDS(144, X10, X7, X8)

	NEXT(X5, X6, X3, X4)
	NEXT(X11, X12, X9, X10)
	ROUNDS(160, X5, X1, X2)
	ROUNDS(160, X11, X7, X8)

	NEXT(X6, X3, X4, X5)
	NEXT(X12, X9, X10, X11)
	ROUNDS(176, X6, X1, X2)
	ROUNDS(176, X12, X7, X8)

	NEXT(X3, X4, X5, X6)
	NEXT(X9, X10, X11, X12)
	ROUNDS(192, X3, X1, X2)
	ROUNDS(192, X9, X7, X8)

	NEXT(X4, X5, X6, X3)
	NEXT(X10, X11, X12, X9)
	ROUNDS(208, X4, X1, X2)
	ROUNDS(208, X10, X7, X8)

	NEXT(X5, X6, X3, X4)
	NEXT(X11, X12, X9, X10)
	ROUNDS(224, X5, X1, X2)
	ROUNDS(224, X11, X7, X8)

	NEXT(X6, X3, X4, X5)
	NEXT(X12, X9, X10, X11)
	ROUNDS(240, X6, X1, X2)
	ROUNDS(240, X12, X7, X8)

	MOVOU 0(SP), X3
	MOVOU 16(SP), X4
	MOVOU 32(SP), X9
	MOVOU 48(SP), X10
	PADDL X3, X1
	PADDL X4, X2
	PADDL X9, X7
	PADDL X10, X8
	ADDQ  $64, SI
	ADDQ  $64, DI
	DECQ  CX
	JNZ   block

	MOVOU X1, (R8)
	MOVOU X2, 16(R8)
	MOVOU X7, (R9)
	MOVOU X8, 16(R9)
	RET
