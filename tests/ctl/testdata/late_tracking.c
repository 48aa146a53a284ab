/* Preloaded, this holds corosync-qdevice between reading the nodelist and tracking it, while /run/hold exists. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdint.h>
#include <unistd.h>

typedef int track_add(uint64_t, const char *, int32_t, void *, void *, uint64_t *);

int cmap_track_add(uint64_t handle, const char *key, int32_t type, void *callback, void *data, uint64_t *track)
{
	close(open("/run/held", O_CREAT | O_WRONLY, 0644));
	while (access("/run/hold", F_OK) == 0)
		usleep(10000);
	return ((track_add *)dlsym(RTLD_NEXT, "cmap_track_add"))(handle, key, type, callback, data, track);
}
