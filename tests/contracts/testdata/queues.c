/* The client on node 1 of TestQueuesInC. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <openais/saMsg.h>

#define REQUIRE(condition) \
	do { \
		if (!(condition)) { \
			printf("line %d: %s\n", __LINE__, #condition); \
			exit(1); \
		} \
	} while (0)
#define OK(call) REQUIRE((call) == SA_AIS_OK)
#define TIMEOUT (30 * SA_TIME_ONE_SECOND)

static SaMsgHandleT handle;
static SaMsgQueueHandleT jobs, taken;
static int jobs_callbacks, taken_callbacks;
static char changes[1024];

static SaNameT *name(SaNameT *n, const char *text)
{
	n->length = (SaUint16T)strlen(text);
	memcpy(n->value, text, n->length);
	return n;
}

static void received(SaMsgQueueHandleT queue) { ++*(queue == jobs ? &jobs_callbacks : &taken_callbacks); }

static void tracked(const SaNameT *group, const SaMsgQueueGroupNotificationBufferT *buffer, SaUint32T members, SaAisErrorT error)
{
	const SaMsgQueueGroupNotificationT *item = buffer->notification;

	REQUIRE(group != NULL && members <= 1 && error == SA_AIS_OK && buffer->numberOfItems == 1);
	sprintf(changes + strlen(changes), "%c%.*s", item->change == SA_MSG_QUEUE_GROUP_ADDED ? '+' : '-', item->member.queueName.length,
		item->member.queueName.value);
}

static void step(const char *step)
{
	printf("step %s\n", step);
	fflush(stdout);
	REQUIRE(getchar() != EOF);
}

static SaMsgReceiptT peek(const char *want)
{
	char data[16];
	SaMsgMessageT m = { .data = data, .size = 1 };
	SaMsgSenderIdT sender;
	SaMsgReceiptT receipt;

	REQUIRE(saMsgMessagePeek(jobs, &m, NULL, &sender, &receipt, TIMEOUT) == SA_AIS_ERR_NO_SPACE && m.size == strlen(want));
	OK(saMsgMessagePeek(jobs, &m, NULL, &sender, &receipt, TIMEOUT));
	REQUIRE(sender == 0 && memcmp(data, want, m.size) == 0);
	return receipt;
}

int main(void)
{
	const SaMsgCallbacksT callbacks = { .saMsgQueueGroupTrackCallback = tracked, .saMsgMessageReceivedCallback = received };
	const SaMsgQueueCreationAttributesT attributes = { .creationFlags = SA_MSG_QUEUE_PERSISTENT, .size = { 100, 100, 100, 100 } };
	const SaMsgQueueOpenFlagsT flags = SA_MSG_QUEUE_CREATE | SA_MSG_QUEUE_RECEIVE_CALLBACK;
	SaVersionT version = { 'B', 3, 1 };
	SaMsgMessageT m = { .data = "first", .size = 5 }, none = { 0 };
	SaMsgSenderIdT sender;
	SaMsgReceiptT receipt;
	SaNameT group, queue;
	int i;

	OK(saMsgInitialize(&handle, &callbacks, &version));
	OK(saMsgQueueOpen(handle, name(&queue, "taken"), &attributes, flags, TIMEOUT, &taken));
	OK(saMsgQueueGroupCreate(handle, name(&group, "group"), SA_MSG_QUEUE_GROUP_ROUND_ROBIN));
	OK(saMsgQueueGroupInsert(handle, &group, &queue));
	OK(saMsgQueueGroupTrack(handle, &group, SA_TRACK_CHANGES_ONLY, NULL));
	OK(saMsgQueueOpen(handle, name(&queue, "jobs"), &attributes, flags, TIMEOUT, &jobs));
	OK(saMsgMessageSend(handle, &queue, &m, TIMEOUT));
	receipt = peek("first");
	REQUIRE(saMsgMessagePeek(jobs, &none, NULL, &sender, NULL, 0) == SA_AIS_ERR_INVALID_PARAM);
	REQUIRE(saMsgMessageAcknowledge(jobs, 0) == SA_AIS_ERR_INVALID_PARAM);

	step("partition");
	for (i = 0; i < 3000 && (jobs_callbacks < 3 || taken_callbacks < 1); i++) {
		OK(saMsgDispatch(handle, SA_DISPATCH_ALL));
		usleep(10000);
	}
	REQUIRE(saMsgMessageGet(taken, &none, NULL, &sender, TIMEOUT) == SA_AIS_ERR_BAD_HANDLE);
	OK(saMsgMessageAcknowledge(jobs, receipt));
	OK(saMsgMessageAcknowledge(jobs, receipt));
	peek("second");
	OK(saMsgDispatch(handle, SA_DISPATCH_ALL));
	REQUIRE(jobs_callbacks == 3 && taken_callbacks == 1);
	REQUIRE(strcmp(changes, "-taken+jobs") == 0);
	step("fail");
	return 1;
}
