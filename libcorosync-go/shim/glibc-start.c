/*
 * Lets an executable start on glibc 2.28. The start-up code of glibc 2.34 and later calls a new version of
 * __libc_start_main, and the linker redirects that call to here. The old version differs in that it runs no constructors
 * of the executable, which has none.
 */
#include "start.h" /* written by glibc-stubs */

#ifdef OLD_START_MAIN
__asm__(".symver start_main, " OLD_START_MAIN);
#else
#define start_main __real___libc_start_main
#endif

/* The arguments differ between architectures, but all are seven words. */
int start_main(void *, void *, void *, void *, void *, void *, void *);

int __wrap___libc_start_main(void *a, void *b, void *c, void *d, void *e, void *f, void *g)
{
	return start_main(a, b, c, d, e, f, g);
}
