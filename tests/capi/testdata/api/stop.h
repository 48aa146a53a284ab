#include <glob.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

/* SIGSTOP is asynchronous: threads can serve requests after kill has returned. This waits until all have stopped. */
static void stop_process(pid_t pid)
{
	char pattern[64], state;
	glob_t threads;
	size_t i;

	snprintf(pattern, sizeof pattern, "/proc/%d/task/*/stat", (int)pid);
	if (kill(pid, SIGSTOP) != 0 || glob(pattern, 0, NULL, &threads) != 0) {
		printf("cannot stop process %d\n", (int)pid);
		kill(pid, SIGCONT);
		exit(1);
	}
	for (i = 0; i < threads.gl_pathc;) {
		FILE *f = fopen(threads.gl_pathv[i], "r");

		if (f != NULL && fscanf(f, "%*d (%*[^)]) %c", &state) == 1 && state != 'T')
			usleep(1000);
		else
			i++;
		if (f != NULL)
			fclose(f);
	}
	globfree(&threads);
}
