# Builds the example against the installed headers and libraries; see docs/c-services.md.

CFLAGS         ?= -O2 -Wall -Wextra
SERVICE_CFLAGS ?= $(shell pkg-config --cflags corosync-plugin)
SERVICE_LIBS   ?= $(shell pkg-config --libs liblogsys)
CLIENT_CFLAGS  ?= $(shell pkg-config --cflags libcoroipcc)
CLIENT_LIBS    ?= $(shell pkg-config --libs libcoroipcc libcorosync_common)

all: service_counter.lcrso counter

service_counter.lcrso: service_counter.c counter.h
	$(CC) $(CFLAGS) $(SERVICE_CFLAGS) -shared -fPIC -o $@ $< $(LDFLAGS) $(SERVICE_LIBS)

counter: counter.c counter.h
	$(CC) $(CFLAGS) $(CLIENT_CFLAGS) -o $@ $< $(LDFLAGS) $(CLIENT_LIBS)

clean:
	rm -f service_counter.lcrso counter

.PHONY: all clean
