/* The client of the example service. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <corosync/corodefs.h>
#include <corosync/coroipcc.h>

#include "counter.h"

#define BUFFER_SIZE 65536
#define RETRY_US 20000
#define RETRIES 250

static void print(const struct counter_value *message)
{
	printf("%" PRIu64 "\n", message->value);
	fflush(stdout);
}

/* call retries while the service synchronizes or has no quorum. */
static cs_error_t call(hdb_handle_t handle, struct counter_request *request)
{
	struct iovec iov = { request, sizeof(*request) };
	struct counter_value response;
	cs_error_t error;
	int tries = 0;

	while ((error = coroipcc_msg_send_reply_receive(handle, &iov, 1, &response, sizeof(response))) == CS_ERR_TRY_AGAIN && ++tries < RETRIES)
		usleep(RETRY_US);
	if (error == CS_OK && (error = response.header.error) == CS_OK)
		print(&response);
	return error;
}

static cs_error_t watch(hdb_handle_t handle)
{
	for (;;) {
		void *event;
		cs_error_t error = coroipcc_dispatch_get(handle, &event, -1);

		if (error == CS_OK) {
			print(event);
			coroipcc_dispatch_put(handle);
		} else if (error != CS_ERR_TRY_AGAIN) {
			return error;
		}
	}
}

static int parse(int argc, char **argv, struct counter_request *request)
{
	char *end;

	if (argc == 2) {
		request->header.id = strcmp(argv[1], "watch") == 0 ? COUNTER_WATCH : COUNTER_GET;
		return request->header.id == COUNTER_WATCH || strcmp(argv[1], "get") == 0;
	}
	if (argc != 3 || strcmp(argv[1], "add") != 0 || argv[2][0] < '0' || argv[2][0] > '9')
		return 0;
	errno = 0;
	request->header.id = COUNTER_ADD;
	request->amount = strtoull(argv[2], &end, 10);
	return errno == 0 && *end == '\0';
}

int main(int argc, char **argv)
{
	struct counter_request request = { .header.size = sizeof(request) };
	hdb_handle_t handle;
	cs_error_t error;

	if (!parse(argc, argv, &request)) {
		fprintf(stderr, "usage: counter add NUMBER | get | watch\n");
		return 2;
	}
	error = coroipcc_service_connect(COROSYNC_SOCKET_NAME, COUNTER_SERVICE, BUFFER_SIZE, BUFFER_SIZE, BUFFER_SIZE, &handle);
	if (error == CS_OK) {
		error = call(handle, &request);
		if (error == CS_OK && request.header.id == COUNTER_WATCH)
			error = watch(handle);
		coroipcc_service_disconnect(handle);
	}
	if (error != CS_OK)
		fprintf(stderr, "counter: %s\n", error == CS_ERR_IN_SHUTDOWN ? "the service has stopped" : cs_strerror(error));
	return error != CS_OK;
}
