/* The NSS module "lab": hosts ring1.test to ring9.test at 10.77.0.N, the user dbadmin and the group dbstaff. */
#include <grp.h>
#include <netdb.h>
#include <nss.h>
#include <pwd.h>
#include <stdio.h>
#include <string.h>

static char *none[] = {NULL};

static enum nss_status host(int id, int family, struct hostent *result, int *host_error)
{
	static char name[] = "ring0.test", addr[] = {10, 77, 0, 0}, *addrs[] = {addr, NULL};

	if (family != AF_INET || id < 1 || id > 9) {
		*host_error = HOST_NOT_FOUND;
		return NSS_STATUS_NOTFOUND;
	}
	name[4] = '0' + id;
	addr[3] = id;
	*result = (struct hostent){name, none, AF_INET, sizeof addr, addrs};
	return NSS_STATUS_SUCCESS;
}

enum nss_status _nss_lab_gethostbyname2_r(const char *name, int family, struct hostent *result, char *buffer, size_t size,
					  int *error, int *host_error)
{
	int id;

	return host(sscanf(name, "ring%d.test", &id) == 1 ? id : 0, family, result, host_error);
}

enum nss_status _nss_lab_gethostbyaddr_r(const char *addr, socklen_t length, int family, struct hostent *result, char *buffer,
					 size_t size, int *error, int *host_error)
{
	return host(addr[0] == 10 && addr[1] == 77 ? addr[3] : 0, family, result, host_error);
}

enum nss_status _nss_lab_getpwnam_r(const char *name, struct passwd *result, char *buffer, size_t size, int *error)
{
	*result = (struct passwd){"dbadmin", "x", 4711, 4712, "", "/", "/bin/false"};
	return strcmp(name, result->pw_name) ? NSS_STATUS_NOTFOUND : NSS_STATUS_SUCCESS;
}

enum nss_status _nss_lab_getgrnam_r(const char *name, struct group *result, char *buffer, size_t size, int *error)
{
	*result = (struct group){"dbstaff", "x", 4712, none};
	return strcmp(name, result->gr_name) ? NSS_STATUS_NOTFOUND : NSS_STATUS_SUCCESS;
}
