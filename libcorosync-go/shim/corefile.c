/*
 * Finds a file of the Go core that this process has not loaded yet.
 *
 * The dynamic linker knows libraries by inode, so each generation of forked children needs a file of its own. The first
 * ones use the copies that are installed beside the core. Later ones use a memfd, which SELinux does not let confined
 * programs such as sbd and dlm_controld execute.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "process.h"

#define CORE_NAME "libcorosync-go.so"
#define COPY_NAME "libcorosync-go-%u.so"

/*
 * The file of the core, as it was when this library was loaded. It is mapped and not held open, since descriptors are the program's.
 * Nothing of it is read, so no memory is taken. It is for copies, and for a first call after the file was replaced, or after chroot.
 */
static struct {
	void *at; /* NULL: not there */
	size_t size;
	struct statx id;
	char path[4352];
} file;

__attribute__((constructor)) static void map_file(void)
{
	Dl_info info;
	const char *slash;
	size_t n = 0;
	void *at;
	int fd;

	if (dladdr((void *)map_file, &info) == 0 || info.dli_fname == NULL)
		return;
	/* It may be relative to a directory that the program leaves. */
	if (info.dli_fname[0] != '/' && getcwd(file.path, sizeof(file.path) / 2) != NULL)
		n = strlen(file.path);
	snprintf(file.path + n, sizeof(file.path) - n, "%s%s", n > 0 ? "/" : "", info.dli_fname);
	slash = strrchr(file.path, '/');
	n = slash != NULL ? (size_t)(slash - file.path) + 1 : 0;
	snprintf(file.path + n, sizeof(file.path) - n, CORE_NAME);
	fd = open(file.path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return;
	/* Not fstat, whose symbol needs glibc 2.33. */
	if (statx(fd, "", AT_EMPTY_PATH, STATX_BASIC_STATS, &file.id) == 0 &&
	    (at = mmap(NULL, file.id.stx_size, PROT_NONE, MAP_PRIVATE, fd, 0)) != MAP_FAILED) {
		file.at = at;
		file.size = file.id.stx_size;
	}
	close(fd);
}

/* in_place: the file is where it was, and the same. */
static int in_place(void)
{
	struct statx now;

	return file.at == NULL || (statx(AT_FDCWD, file.path, 0, STATX_BASIC_STATS, &now) == 0 && now.stx_ino == file.id.stx_ino &&
				   now.stx_dev_major == file.id.stx_dev_major && now.stx_dev_minor == file.id.stx_dev_minor);
}

static int write_file(int fd)
{
	size_t at = 0;

	if (fd < 0 || mprotect(file.at, file.size, PROT_READ) != 0)
		return -1;
	while (at < file.size) {
		ssize_t n = write(fd, (char *)file.at + at, file.size - at);

		if (n < 0 && errno == EINTR)
			continue;
		if (n <= 0)
			break;
		at += (size_t)n;
	}
	madvise(file.at, file.size, MADV_DONTNEED);
	mprotect(file.at, file.size, PROT_NONE);
	return at == file.size ? 0 : -1;
}

/* copy_open loads a copy of the file that the dynamic linker has not seen. */
static void *copy_open(uint32_t generation)
{
	char name[4096] = "/dev/shm/libcorosync-go-XXXXXX";
	void *library = NULL;
	size_t n;
	uint32_t i;
	int fd;

	if (file.at == NULL)
		map_file();
	if (file.at == NULL)
		return NULL;
	/* A chroot without /proc has /dev/shm, or no connection would be made. */
	if (access("/proc/self/fd", X_OK) != 0) {
		fd = fd_above(mkostemp(name, O_CLOEXEC));
		if (write_file(fd) == 0)
			library = dlopen(name, RTLD_NOW | RTLD_LOCAL);
		if (fd >= 0) {
			unlink(name);
			close(fd);
		}
		return library;
	}
	fd = fd_above(memfd_create("libcorosync-go", MFD_CLOEXEC));
	/* It knows them by name as well: each generation of children needs a name of its own for the same number. */
	n = (size_t)snprintf(name, sizeof(name), "/proc/self/fd/");
	for (i = 0; i <= generation && n + 16 < sizeof(name); i++)
		n += (size_t)snprintf(name + n, sizeof(name) - n, "./");
	snprintf(name + n, sizeof(name) - n, "%d", fd);
	if (write_file(fd) == 0)
		library = dlopen(name, RTLD_NOW | RTLD_LOCAL);
	if (fd >= 0)
		close(fd);
	return library;
}

/* installed_open loads the installed file of a generation, unless it is missing or a link to one that is loaded. */
static void *installed_open(uint32_t generation)
{
	char path[sizeof(file.path) + 16];
	size_t directory = strlen(file.path) - (sizeof(CORE_NAME) - 1);

	if (file.path[0] == 0)
		return NULL;
	strcpy(path, file.path);
	if (generation > 0) {
		snprintf(path + directory, sizeof(path) - directory, COPY_NAME, generation);
		if (access(path, F_OK) != 0 || dlopen(path, RTLD_NOW | RTLD_NOLOAD) != NULL)
			return NULL;
	}
	return dlopen(path, RTLD_NOW | RTLD_LOCAL);
}

void *core_open(uint32_t generation)
{
	int unchanged = in_place();
	void *library = unchanged ? installed_open(generation) : NULL;

	if (library == NULL)
		library = copy_open(generation);
	/* An upgrade has replaced the files. The loader refuses a new core that has another interface. */
	if (library == NULL && !unchanged)
		library = installed_open(generation);
	return library;
}
