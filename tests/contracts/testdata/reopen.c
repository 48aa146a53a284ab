/* The client of TestReceiveCallbackFollowsOpen. */
#define _GNU_SOURCE
#include <pthread.h>
#include <sched.h>
#include <semaphore.h>
#include <stdio.h>
#include <stdlib.h>

#include <openais/saMsg.h>

#define TIMEOUT (30 * SA_TIME_ONE_SECOND)
#define OK(call) check(#call, call)

static SaMsgHandleT handle;
static SaMsgQueueHandleT queue;
static sem_t taken;

static void check(const char *call, SaAisErrorT error)
{
	if (error != SA_AIS_OK) {
		printf("%s: error %d\n", call, (int)error);
		exit(1);
	}
}

static void received(SaMsgQueueHandleT q)
{
	char data[8];
	SaMsgMessageT m = { .data = data, .size = sizeof(data) };
	SaMsgSenderIdT sender;

	OK(q == queue ? SA_AIS_OK : SA_AIS_ERR_BAD_HANDLE);
	OK(saMsgMessageGet(q, &m, NULL, &sender, TIMEOUT));
	sem_post(&taken);
}

static void *dispatch(void *unused)
{
	OK(saMsgDispatch(handle, SA_DISPATCH_BLOCKING));
	return unused;
}

int main(void)
{
	const SaMsgCallbacksT callbacks = { .saMsgMessageReceivedCallback = received };
	const SaMsgQueueCreationAttributesT attributes = { .creationFlags = SA_MSG_QUEUE_PERSISTENT, .size = { 100, 100, 100, 100 } };
	const struct sched_param none = { 0 };
	const SaNameT name = { 4, "jobs" };
	SaVersionT version = { 'B', 3, 1 };
	SaMsgMessageT m = { .data = "job", .size = 3 };
	pthread_t thread;
	int i;

	sem_init(&taken, 0, 0);
	OK(saMsgInitialize(&handle, &callbacks, &version));
	OK(saMsgQueueOpen(handle, &name, &attributes, SA_MSG_QUEUE_CREATE, TIMEOUT, &queue));
	if (pthread_create(&thread, NULL, dispatch, NULL) != 0)
		return 1;
	sched_setscheduler(0, SCHED_BATCH, &none); /* this thread then tends to wake up after the other */
	for (i = 0; i < 300; i++) {
		OK(saMsgQueueClose(queue));
		OK(saMsgMessageSend(handle, &name, &m, TIMEOUT));
		OK(saMsgQueueOpen(handle, &name, NULL, SA_MSG_QUEUE_RECEIVE_CALLBACK, TIMEOUT, &queue));
		while (sem_wait(&taken) != 0)
			;
	}
	return 0;
}
