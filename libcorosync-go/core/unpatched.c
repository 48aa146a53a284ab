//go:build !patchedruntime

/*
 * Undoes what an unpatched Go runtime does to the program's signals.
 *
 * The runtime installs handlers when it is loaded. It also unblocks SIGCHLD and a few others in its own threads, and in
 * each thread that calls it for the first time. Pacemaker blocks SIGCHLD and waits for it on a signalfd, so such a
 * thread would take the signal away.
 */
#include <dlfcn.h>
#include <pthread.h>
#include <signal.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

#include "host.h"

#define KERNEL_SET_BYTES ((NSIG - 1) / 8)
#define ADDRESS_SPACE (2048UL << 20) /* the runtime reserves 1.2 GB on amd64 */

/* Linux never sends this signal, and the runtime unblocks it together with SIGCHLD. */
#ifdef SIGSTKFLT
#define TRIPWIRE SIGSTKFLT
#else
#define TRIPWIRE SIGEMT
#endif

static struct {
	void (*handler)(int);
	unsigned long action[8]; /* in the kernel's format, which glibc's sigaction would not restore exactly */
} before[NSIG];

static pthread_key_t attached;
static int has_key;

static void (*handler_of(int number))(int)
{
	struct sigaction action;

	return sigaction(number, NULL, &action) == 0 ? action.sa_handler : SIG_ERR;
}

/* The priority puts this before the runtime's constructor. */
__attribute__((constructor(101))) static void save_handlers(void)
{
	for (int number = 1; number < NSIG; number++) {
		before[number].handler = handler_of(number);
		syscall(SYS_rt_sigaction, number, NULL, before[number].action, KERNEL_SET_BYTES);
	}
	has_key = pthread_key_create(&attached, NULL) == 0;
}

static int in_core(void *address)
{
	Dl_info core, found;

	return dladdr((void *)in_core, &core) != 0 && dladdr(address, &found) != 0 && core.dli_fbase == found.dli_fbase;
}

/* restore_handlers leaves a handler alone that another thread of the program has installed meanwhile. */
void restore_handlers(void)
{
	for (int number = 1; number < NSIG; number++) {
		unsigned long action[8] = { 0 };
		void (*handler)(int) = handler_of(number);

		syscall(SYS_rt_sigaction, number, NULL, action, KERNEL_SET_BYTES);
		if (handler != SIG_ERR && memcmp(action, before[number].action, sizeof(action)) != 0 &&
		    (handler == before[number].handler || in_core((void *)handler)))
			syscall(SYS_rt_sigaction, number, before[number].action, NULL, KERNEL_SET_BYTES);
	}
}

static void block_on_return(int number, siginfo_t *info, void *context)
{
	if (info->si_code == SI_TKILL && info->si_pid == getpid())
		for (number = 1; number < NSIG; number++)
			sigaddset(&((ucontext_t *)context)->uc_sigmask, number);
}

/*
 * keep_signals_blocked makes a signal pending in the calling thread, which has all blocked. When the runtime unblocks
 * some, the kernel delivers it before any signal for the whole process, and its handler blocks them again.
 */
void keep_signals_blocked(void)
{
	struct sigaction action = { .sa_sigaction = block_on_return, .sa_flags = SA_SIGINFO | SA_RESTART };

	sigfillset(&action.sa_mask);
	sigaction(TRIPWIRE, &action, NULL);
	syscall(SYS_tgkill, getpid(), syscall(SYS_gettid), TRIPWIRE);
}

/* csgo_attach comes before each call into the core, with signals blocked. It makes a thread's first call. */
void csgo_attach(void)
{
	static const struct timespec now = { 0, 0 };
	sigset_t tripwire;
	stack_t stack;

	if (has_key && pthread_getspecific(attached) != NULL)
		return;
	sigaltstack(NULL, &stack);
	keep_signals_blocked();
	csgo_abi();
	/* A runtime that unblocks nothing has left it pending. */
	sigemptyset(&tripwire);
	sigaddset(&tripwire, TRIPWIRE);
	syscall(SYS_rt_sigtimedwait, &tripwire, NULL, &now, KERNEL_SET_BYTES);
	if ((stack.ss_flags & SS_DISABLE) != 0)
		sigaltstack(&stack, NULL);
	if (has_key)
		pthread_setspecific(attached, &attached);
}

/* The runtime aborts the program if RLIMIT_AS, or RLIMIT_MEMLOCK after mlockall, refuses its reservations. */
int has_address_space(void)
{
	void *p = mmap(NULL, ADDRESS_SPACE, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);

	return p != MAP_FAILED && munmap(p, ADDRESS_SPACE) == 0;
}
