/* SPDX-License-Identifier: BSD-3-Clause */

/* Byte order reversal. Each macro evaluates its argument once and returns the result. */
#ifndef SWAB_H_DEFINED
#define SWAB_H_DEFINED

#include <stdint.h>
#include <sys/types.h>

/* Statement expressions, because existing sources discard the result and must compile without a warning. */
#define swab16(x) __extension__({ __builtin_bswap16((uint16_t)(x)); })
#define swab32(x) __extension__({ __builtin_bswap32((uint32_t)(x)); })
#define swab64(x) __extension__({ __builtin_bswap64((uint64_t)(x)); })

#endif /* SWAB_H_DEFINED */
