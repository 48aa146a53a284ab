/* What programs do with signals, threads, callbacks, descriptors and loading, and a library with a runtime inside must bear. */
#include "member.h"

#include <dlfcn.h>
#include <sys/ptrace.h>

extern char **environ;

/* --- signals --- */

static void all_blocked(int tid)
{
	unsigned long blocked = (unsigned long)status_of(tid, "SigBlk:", 16);
	/* All but KILL, STOP and glibc's own two. */
	unsigned long want = ~((1ul << (SIGKILL - 1)) | (1ul << (SIGSTOP - 1)) | (3ul << 31));

	if ((blocked & want) != want)
		DIE("thread %d blocks %lx only, not %lx", tid, blocked, want & ~blocked);
}

/* Signals blocked in the main thread only and awaited there: nobody else may take them. */
static void mode_sigwait(void)
{
	int signals[] = { SIGCHLD, SIGRTMIN + 1, SIGRTMIN + 5, SIGTERM, SIGUSR1, SIGUSR2, SIGURG, SIGPROF, SIGHUP, SIGPIPE, SIGSTKFLT };
	struct timespec patience = { 20, 0 };
	siginfo_t info;
	sigset_t set;
	size_t i;
	int round;

	sigemptyset(&set);
	for (i = 0; i < sizeof(signals) / sizeof(signals[0]); i++)
		sigaddset(&set, signals[i]);
	CHECK(sigprocmask(SIG_BLOCK, &set, NULL) == 0);
	join(on_message);
	turn();
	CHECK(each_thread(all_blocked) > 0);
	for (round = 0; round < 200; round++) {
		for (i = 0; i < sizeof(signals) / sizeof(signals[0]); i++) {
			union sigval v = { .sival_int = round };

			CHECK(sigqueue(getpid(), signals[i], v) == 0);
			turn();
			CHECK(sigtimedwait(&set, &info, &patience) == signals[i]);
		}
	}
	for (round = 0; round < 20; round++) {
		pid_t pid = fork();

		if (pid == 0)
			_exit(7);
		turn();
		CHECK(sigtimedwait(&set, &info, &patience) == SIGCHLD);
		CHECK(info.si_pid == pid && waitpid(pid, NULL, 0) == pid);
	}
	{
		sigset_t now;

		CHECK(sigprocmask(SIG_BLOCK, NULL, &now) == 0);
		for (i = 1; i < 65; i++)
			if (i != 32 && i != 33 && sigismember(&now, (int)i) != sigismember(&set, (int)i))
				DIE("signal %zu: the mask has changed", i);
	}
}

/* As Pacemaker waits for an agent: the signal is pending before the first call of the process, and of a thread. */
static void *first_call(void *unused)
{
	corosync_cfg_handle_t h;

	OK(corosync_cfg_initialize(&h, NULL));
	OK(corosync_cfg_finalize(h));
	return unused;
}

static void mode_pending(void)
{
	struct timespec now = { 0, 0 };
	pthread_t thread;
	sigset_t set;

	sigemptyset(&set);
	sigaddset(&set, SIGCHLD);
	CHECK(sigprocmask(SIG_BLOCK, &set, NULL) == 0);
	CHECK(kill(getpid(), SIGCHLD) == 0);
	first_call(NULL);
	CHECK(pthread_create(&thread, NULL, first_call, NULL) == 0);
	CHECK(pthread_join(thread, NULL) == 0);
	CHECK(sigtimedwait(&set, NULL, &now) == SIGCHLD);
}

static volatile int handled;

static void deep(int sig)
{
	volatile char room[96 * 1024]; /* more than any goroutine's stack to begin with */
	size_t i;

	(void)sig;
	for (i = 0; i < sizeof(room); i += 1024)
		room[i] = (char)i;
	handled++;
}

/* A storm of signals whose handlers run on whatever stack the thread has, in threads that call the library. */
static volatile int stop;

static void *caller(void *arg)
{
	unsigned int node;

	(void)arg;
	while (!stop)
		OK(cpg_local_get(cpg, &node));
	return NULL;
}

static void mode_storm(void)
{
	struct sigaction sa = { .sa_handler = deep, .sa_flags = SA_RESTART };
	struct sigevent ev = { .sigev_notify = SIGEV_SIGNAL };
	struct itimerspec often = { { 0, 50000 }, { 0, 50000 } };
	int signals[] = { SIGUSR1, SIGCHLD, SIGRTMIN + 3, SIGURG, SIGPROF };
	timer_t timer;
	pthread_t threads[2];
	size_t i;
	uint64_t end;

	for (i = 0; i < sizeof(signals) / sizeof(signals[0]); i++) {
		CHECK(sigaction(signals[i], &sa, NULL) == 0);
		ev.sigev_signo = signals[i];
		CHECK(timer_create(CLOCK_MONOTONIC, &ev, &timer) == 0);
		CHECK(timer_settime(timer, 0, &often, NULL) == 0);
	}
	join(on_message);
	for (i = 0; i < 2; i++)
		CHECK(pthread_create(&threads[i], NULL, caller, NULL) == 0);
	for (end = now_ns() + 3000000000u; now_ns() < end || handled < 10000;)
		turn();
	stop = 1;
	for (i = 0; i < 2; i++)
		pthread_join(threads[i], NULL);
	OK(cpg_finalize(cpg));
	exit(0);
}

/* Handlers, flags and masks of the program are what they were. */
static void other(int sig) { (void)sig; }
static void info_handler(int sig, siginfo_t *i, void *u) { (void)sig; (void)i; (void)u; }

static void mode_handlers(void)
{
	struct { unsigned long handler, flags, restorer, mask; } before[65], after;
	struct sigaction sa = { .sa_handler = other };
	int s;

	for (s = 1; s < 65; s++) {
		if (s == 32 || s == 33)
			continue;
		CHECK(syscall(SYS_rt_sigaction, s, NULL, &before[s], 8) == 0 || s == SIGKILL || s == SIGSTOP);
		if (before[s].handler != (unsigned long)SIG_DFL && before[s].handler != (unsigned long)SIG_IGN)
			DIE("signal %d: handler %lx before anything was called", s, before[s].handler);
	}
	CHECK(sigaction(SIGUSR1, &sa, NULL) == 0);
	CHECK(sigaction(SIGPIPE, &sa, NULL) == 0);
	CHECK(sigaction(SIGURG, &sa, NULL) == 0);
	sa.sa_handler = SIG_IGN;
	CHECK(sigaction(SIGHUP, &sa, NULL) == 0);
	sa.sa_flags = SA_SIGINFO;
	sa.sa_sigaction = info_handler;
	CHECK(sigaction(SIGSEGV, &sa, NULL) == 0);
	for (s = 1; s < 65; s++)
		syscall(SYS_rt_sigaction, s, NULL, &before[s], 8);
	join(on_message);
	turn();
	for (s = 1; s < 65; s++) {
		if (s == 32 || s == 33)
			continue; /* glibc's own, which come with the first thread */
		if (s == SIGSTKFLT && unpatched())
			continue;
		syscall(SYS_rt_sigaction, s, NULL, &after, 8);
		if (memcmp(&after, &before[s], sizeof(after)) != 0)
			DIE("signal %d: handler %lx flags %lx became %lx %lx", s, before[s].handler, before[s].flags, after.handler, after.flags);
	}
	{
		stack_t alt;

		CHECK(sigaltstack(NULL, &alt) == 0);
		CHECK((alt.ss_flags & SS_DISABLE) != 0);
	}
}

#define WRONG ((void *)0x1230) /* where nothing is */

static sigjmp_buf back;
static void rescue(int sig) { (void)sig; siglongjmp(back, 1); }

/* fault ends the process by a signal: those that a program earns, as it earns them. */
static void fault(int sig)
{
	if (sig == SIGSEGV)
		*(volatile int *)WRONG = 1;
	if (sig == SIGBUS)
		*(volatile char *)mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, memfd_create("empty", MFD_CLOEXEC), 0) = 1;
	raise(sig);
	_exit(0);
}

/* dies watches a child die, as a core dump would show it: of one signal, with the address and the reason of the fault. */
static void dies(pid_t pid, int sig)
{
	siginfo_t info = { 0 };
	int status, seen = 0;

	for (;;) {
		CHECK(waitpid(pid, &status, 0) == pid);
		if (!WIFSTOPPED(status))
			break;
		if (WSTOPSIG(status) != SIGSTOP) {
			seen++;
			CHECK(ptrace(PTRACE_GETSIGINFO, pid, NULL, &info) == 0);
		}
		CHECK(ptrace(PTRACE_CONT, pid, NULL, WSTOPSIG(status) == SIGSTOP ? 0 : WSTOPSIG(status)) == 0);
	}
	if (!WIFSIGNALED(status) || WTERMSIG(status) != sig)
		DIE("signal %d: status %x", sig, status);
	if (seen != 1 || info.si_signo != sig)
		DIE("signal %d: %d signals, the last %d", sig, seen, info.si_signo);
	if (sig == SIGSEGV && (info.si_code != SEGV_MAPERR || info.si_addr != WRONG))
		DIE("signal %d: code %d address %p", sig, info.si_code, info.si_addr);
	if (sig == SIGBUS && info.si_code != BUS_ADRERR)
		DIE("signal %d: code %d", sig, info.si_code);
}

/* A fault in the program does what it did before: the default, and its own handler. */
static void mode_crash(void)
{
	struct rlimit none = { 0, 0 };
	struct sigaction sa = { .sa_handler = rescue };
	int signals[] = { SIGSEGV, SIGBUS, SIGFPE, SIGABRT, SIGILL, SIGTERM, SIGQUIT, SIGPIPE };
	volatile size_t i;
	pid_t pid;

	setrlimit(RLIMIT_CORE, &none);
	join(on_message);
	turn();
	for (i = 0; i < sizeof(signals) / sizeof(signals[0]); i++) {
		pid = fork();
		if (pid == 0) {
			turn(); /* with a core of its own */
			CHECK(ptrace(PTRACE_TRACEME, 0, NULL, NULL) == 0);
			raise(SIGSTOP);
			fault(signals[i]);
		}
		dies(pid, signals[i]);
	}
	CHECK(sigaction(SIGSEGV, &sa, NULL) == 0);
	for (i = 0; i < 100; i++) {
		if (sigsetjmp(back, 1) == 0) {
			*(volatile int *)0 = 1;
			DIE("survived");
		}
		turn();
	}
}

/* --- threads --- */

static void *blocking(void *arg)
{
	(void)arg;
	cpg_dispatch(cpg, CS_DISPATCH_BLOCKING);
	return NULL;
}

static void mode_cancel(void)
{
	pthread_t thread;
	void *result;
	int i, before;

	join(on_message);
	for (i = 0; i < 50; i++) {
		before = got;
		CHECK(pthread_create(&thread, NULL, blocking, NULL) == 0);
		say("to the thread");
		while (got == before)
			sched_yield();
		CHECK(pthread_cancel(thread) == 0);
		CHECK(pthread_join(thread, &result) == 0 && result == PTHREAD_CANCELED);
		turn();
	}
	OK(cpg_finalize(cpg));
	IS(cpg_finalize(cpg), CS_ERR_BAD_HANDLE);
	/* A handle that another thread finalizes lets the blocked one go. */
	join(on_message);
	before = got;
	CHECK(pthread_create(&thread, NULL, blocking, NULL) == 0);
	say("to the thread");
	while (got == before)
		sched_yield();
	OK(cpg_finalize(cpg));
	CHECK(pthread_join(thread, &result) == 0 && result == NULL);
}

static void *small(void *arg)
{
	int i;

	(void)arg;
	for (i = 0; i < 100; i++)
		turn();
	return NULL;
}

static void mode_small_stack(void)
{
	pthread_attr_t attr;
	pthread_t thread;

	join(on_message);
	pthread_attr_init(&attr);
	CHECK(pthread_attr_setstacksize(&attr, 32768) == 0);
	CHECK(pthread_create(&thread, &attr, small, NULL) == 0);
	CHECK(pthread_join(thread, NULL) == 0);
	turn();
}

static void *short_lived(void *arg)
{
	(void)arg;
	unsigned int node;
	OK(cpg_local_get(cpg, &node));
	return NULL;
}

#define LIBRARY_THREADS 6 /* THREADS in libcorosync-go/core/threads.c */

/* none_added waits for threads that have ended: the kernel lists them a little longer than pthread_join waits. */
static void none_added(void)
{
	int i, n = 0;

	for (i = 0; i < 2000 && (n = each_thread(NULL)) > LIBRARY_THREADS; i++)
		usleep(1000);
	if (n > LIBRARY_THREADS)
		DIE("%d threads of the library", n);
}

static void mode_threads(void)
{
	pthread_t thread[4];
	int i, j;
	long rss = 0;

	join(on_message);
	turn();
	none_added();
	for (i = 0; i < 500; i++) {
		for (j = 0; j < 4; j++)
			CHECK(pthread_create(&thread[j], NULL, short_lived, NULL) == 0);
		for (j = 0; j < 4; j++)
			pthread_join(thread[j], NULL);
		if (i == 100)
			rss = kb("VmRSS:");
	}
	if (kb("VmRSS:") > rss + 4096)
		DIE("threads that come and go cost %ld kB", kb("VmRSS:") - rss);
	none_added();
}

static void *frequent(void *arg)
{
	unsigned int node;
	int i;

	for (i = 0; i < 150; i++)
		OK(cpg_local_get(*(cpg_handle_t *)arg, &node));
	return NULL;
}

/* Threads that make their first calls at the same moment: while the runtime still has few threads it starts others in their calls. */
static void mode_crowd(void)
{
	pthread_t thread[4];
	cpg_handle_t h[4];
	int round, i;
	pid_t pid;

	for (round = 0; round < 20; round++) {
		pid = fork();
		CHECK(pid >= 0);
		if (pid != 0) {
			child_ok(pid);
			continue;
		}
		for (i = 0; i < 4; i++)
			OK(cpg_initialize(&h[i], NULL));
		for (i = 0; i < 4; i++)
			CHECK(pthread_create(&thread[i], NULL, frequent, &h[i]) == 0);
		for (i = 0; i < 4; i++)
			CHECK(pthread_join(thread[i], NULL) == 0);
		_exit(0);
	}
}

/* --- callbacks --- */

static jmp_buf out;
static void jumps(cpg_handle_t h, const struct cpg_name *g, uint32_t node, uint32_t pid, void *m, size_t n)
{
	on_message(h, g, node, pid, m, n);
	longjmp(out, 1);
}

static void mode_jump(void)
{
	volatile int i;
	int fd;

	join(jumps);
	OK(cpg_fd_get(cpg, &fd));
	for (i = 0; i < 1000; i++) {
		say("one");
		say("two");
		while (got < 2 * (i + 1)) {
			readable(fd);
			if (setjmp(out) == 0)
				OK(cpg_dispatch(cpg, CS_DISPATCH_ALL));
		}
		CHECK(quiet(fd));
	}
}

static void leaves(cpg_handle_t h, const struct cpg_name *g, uint32_t node, uint32_t pid, void *m, size_t n)
{
	on_message(h, g, node, pid, m, n);
	pthread_exit((void *)7);
}

static void *dispatcher(void *arg)
{
	(void)arg;
	OK(cpg_dispatch(cpg, CS_DISPATCH_ONE));
	return NULL;
}

static void mode_thread_exit(void)
{
	pthread_t thread;
	void *result;
	int i;

	join(leaves);
	for (i = 0; i < 200; i++) {
		say("x");
		CHECK(pthread_create(&thread, NULL, dispatcher, NULL) == 0);
		CHECK(pthread_join(thread, &result) == 0);
		CHECK(result == (void *)7);
	}
	OK(cpg_finalize(cpg));
}

static void finalizes(cpg_handle_t h, const struct cpg_name *g, uint32_t node, uint32_t pid, void *m, size_t n)
{
	on_message(h, g, node, pid, m, n);
	CHECK(n == 4 && memcmp(m, "last", 4) == 0);
	OK(cpg_finalize(h));
	IS(cpg_finalize(h), CS_ERR_BAD_HANDLE);
	CHECK(n == 4 && memcmp(m, "last", 4) == 0);
}

static void nests(cpg_handle_t h, const struct cpg_name *g, uint32_t node, uint32_t pid, void *m, size_t n)
{
	char *text = m;

	on_message(h, g, node, pid, m, n);
	if (text[0] < '9') {
		char next[2] = { (char)(text[0] + 1), 0 };
		int before = got;

		say(next);
		while (got == before)
			OK(cpg_dispatch(h, CS_DISPATCH_ONE));
		CHECK(text[0] + 1 == next[0]); /* still what it was */
	}
}

static void mode_reenter(void)
{
	int modes[] = { CS_DISPATCH_ONE, CS_DISPATCH_ALL, CS_DISPATCH_BLOCKING, CS_DISPATCH_ONE_NONBLOCKING };
	size_t i;
	int fd;

	for (i = 0; i < 4; i++) {
		join(finalizes);
		say("last");
		say("never seen");
		OK(cpg_fd_get(cpg, &fd));
		readable(fd);
		IS(cpg_dispatch(cpg, modes[i]), CS_ERR_BAD_HANDLE);
		IS(cpg_fd_get(cpg, &fd), CS_ERR_BAD_HANDLE);
	}
	join(nests);
	got = 0;
	say("0");
	while (got < 10)
		OK(cpg_dispatch(cpg, CS_DISPATCH_ALL));
	OK(cpg_finalize(cpg));
}

static void executes(cpg_handle_t h, const struct cpg_name *g, uint32_t node, uint32_t pid, void *m, size_t n)
{
	pid_t child;

	on_message(h, g, node, pid, m, n);
	child = fork();
	if (child == 0) {
		execl("/bin/true", "true", NULL);
		_exit(1);
	}
	child_ok(child);
	if (got == 20) {
		execl("/proc/self/exe", "hazards", "after-exec", NULL);
		DIE("exec");
	}
}

static void mode_exec(void)
{
	join(executes);
	for (;;) {
		say("x");
		OK(cpg_dispatch(cpg, CS_DISPATCH_ONE));
	}
}

/* --- descriptors, environment --- */

static void mode_close_range(void)
{
	pid_t pid;
	unsigned int node;
	int i;

	join(on_message);
	turn();
	pid = fork();
	if (pid == 0) {
		alarm(20);
		if (syscall(SYS_close_range, 3, ~0u, 0) != 0)
			for (i = 3; i < 1024; i++)
				close(i);
		CHECK(cpg_local_get(cpg, &node) != CS_OK); /* as in C: an error, no hang */
		CHECK(cpg_dispatch(cpg, CS_DISPATCH_ALL) != CS_OK);
		join(on_message);
		for (i = 0; i < 100; i++)
			turn();
		_exit(0);
	}
	child_ok(pid);
	turn();
	/* And in the process that has the core loaded. */
	for (i = 3; i < 1024; i++)
		close(i);
	CHECK(cpg_local_get(cpg, &node) != CS_OK);
	join(on_message);
	for (i = 0; i < 100; i++)
		turn();
}

static void mode_descriptors(void)
{
	char **copy, **e;
	size_t n = 0, i;
	int fd, seen = 0;
	char inherited[1024];

	for (i = 0; i < 1024; i++)
		inherited[i] = fcntl((int)i, F_GETFD) >= 0;
	for (e = environ; *e != NULL; e++)
		n++;
	copy = calloc(n + 1, sizeof(*copy));
	for (i = 0; i < n; i++)
		copy[i] = strdup(environ[i]);
	close(0);
	close(1);
	fd = dup(2);
	CHECK(fd == 0);
	close(0);
	complain = fd = fcntl(2, F_DUPFD_CLOEXEC, 100);
	close(2);
	join(on_message);
	turn();
	CHECK(fcntl(0, F_GETFD) < 0 && fcntl(1, F_GETFD) < 0 && fcntl(2, F_GETFD) < 0);
	for (i = 3; i < 1024; i++) {
		int flags = fcntl((int)i, F_GETFD);

		if (flags < 0 || inherited[i])
			continue;
		seen++;
		CHECK((flags & FD_CLOEXEC) != 0);
	}
	CHECK(seen >= 2);
	dup2(fd, 2);
	for (i = 0; i < n; i++)
		CHECK(environ[i] != NULL && strcmp(environ[i], copy[i]) == 0);
	CHECK(environ[n] == NULL);
}

/* The shims loaded and unloaded again and again by a program that does not link them. */
static void mode_dlopen(void)
{
	long maps = 0, threads = 0;
	int i;

	for (i = 0; i < 100; i++) {
		void *l = dlopen("libcmap.so.4", RTLD_NOW | RTLD_LOCAL), *q = dlopen("libquorum.so.5", RTLD_NOW | RTLD_LOCAL);
		cs_error_t (*init)(cmap_handle_t *), (*fin)(cmap_handle_t), (*get)(cmap_handle_t, const char *, char **);
		cs_error_t (*qinit)(quorum_handle_t *, quorum_callbacks_t *, uint32_t *), (*qfin)(quorum_handle_t);
		cmap_handle_t h;
		quorum_handle_t qh;
		char *name, line[256];
		FILE *f;
		long n = 0;

		CHECK(l != NULL && q != NULL);
		init = (cs_error_t (*)(cmap_handle_t *))dlsym(l, "cmap_initialize");
		fin = (cs_error_t (*)(cmap_handle_t))dlsym(l, "cmap_finalize");
		get = (cs_error_t (*)(cmap_handle_t, const char *, char **))dlsym(l, "cmap_get_string");
		qinit = (cs_error_t (*)(quorum_handle_t *, quorum_callbacks_t *, uint32_t *))dlsym(q, "quorum_initialize");
		qfin = (cs_error_t (*)(quorum_handle_t))dlsym(q, "quorum_finalize");
		OK(init(&h));
		OK(get(h, "totem.cluster_name", &name));
		CHECK(strcmp(name, "capi") == 0);
		free(name);
		OK(qinit(&qh, NULL, NULL));
		OK(qfin(qh));
		OK(fin(h));
		dlclose(q);
		dlclose(l);
		CHECK(dlopen("libcmap.so.4", RTLD_NOW | RTLD_NOLOAD) == NULL);
		f = fopen("/proc/self/maps", "re");
		while (fgets(line, sizeof(line), f) != NULL)
			n++;
		fclose(f);
		if (i == 20) {
			maps = n;
			threads = each_thread(NULL);
		}
		if (i > 20 && (n > maps + 8 || each_thread(NULL) > threads + 2))
			DIE("round %d: %ld mappings, %d threads; were %ld, %ld", i, n, each_thread(NULL), maps, threads);
	}
}

/* Nothing starts when a program is merely loaded, and a program that daemonizes first does not notice. */
static void mode_daemon(void)
{
	int pipefd[2];
	char ok = 'n';

	CHECK(each_thread(NULL) == 0);
	CHECK(pipe(pipefd) == 0);
	if (fork() == 0) {
		CHECK(setsid() > 0);
		if (fork() == 0) {
			alarm(20);
			join(on_message);
			turn();
			ok = 'y';
			CHECK(write(pipefd[1], &ok, 1) == 1);
		}
		_exit(0);
	}
	close(pipefd[1]);
	CHECK(read(pipefd[0], &ok, 1) == 1 && ok == 'y');
	CHECK(each_thread(NULL) == 0);
}

/* The first call is made in a child. tests/bench compares its duration with that of upstream's libraries. */
static void mode_first_call(void)
{
	pid_t pid = fork();

	if (pid == 0) {
		corosync_cfg_handle_t cfg;

		OK(corosync_cfg_initialize(&cfg, NULL));
		_exit(0);
	}
	child_ok(pid);
}

static void mode_after_exec(void) { CHECK(each_thread(NULL) == 0); }

static const struct mode modes[] = {
	{ "sigwait", mode_sigwait, NULL, 0 },
	{ "pending", mode_pending, NULL, 0 },
	{ "storm", mode_storm, NULL, 0 },
	{ "handlers", mode_handlers, NULL, 0 },
	{ "crash", mode_crash, NULL, 0 },
	{ "cancel", mode_cancel, NULL, 0 },
	{ "small-stack", mode_small_stack, NULL, 0 },
	{ "threads", mode_threads, NULL, 0 },
	{ "crowd", mode_crowd, NULL, 0 },
	{ "jump", mode_jump, NULL, 0 },
	{ "thread-exit", mode_thread_exit, NULL, 0 },
	{ "reenter", mode_reenter, NULL, 0 },
	{ "exec", mode_exec, NULL, 0 },
	{ "close-range", mode_close_range, NULL, 0 },
	{ "descriptors", mode_descriptors, NULL, 0 },
	{ "dlopen", mode_dlopen, NULL, 0 },
	{ "daemon", mode_daemon, NULL, 0 },
	{ "first-call", mode_first_call, NULL, 0 },
	{ "after-exec", mode_after_exec, NULL, 0 },
};

int main(int argc, char **argv) { return play(modes, sizeof(modes) / sizeof(modes[0]), argc, argv); }
