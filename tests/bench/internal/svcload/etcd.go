package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
)

var sharedTransport = newTransport()

// newTransport returns a persistent connection that speaks unencrypted HTTP/2, as gRPC does.
func newTransport() *http.Transport {
	t := &http.Transport{Protocols: new(http.Protocols), MaxConnsPerHost: 1, DisableCompression: true}
	t.Protocols.SetUnencryptedHTTP2(true)
	return t
}

// field appends a length-delimited protobuf field.
func field(message []byte, number byte, value []byte) []byte {
	const lengthDelimited = 2
	return append(binary.AppendUvarint(append(message, number<<3|lengthDelimited), uint64(len(value))), value...)
}

const frameHeader = 5

func grpcFrame(message []byte) io.Reader {
	return bytes.NewReader(append(binary.BigEndian.AppendUint32([]byte{0}, uint32(len(message))), message...))
}

// etcdClient encodes the few messages that it needs by hand, which costs less CPU time than etcd's client.
type etcdClient struct{ *http.Transport }

func dialEtcd() etcdClient {
	if *shared {
		return etcdClient{sharedTransport}
	}
	return etcdClient{newTransport()}
}

var grpcHeader = http.Header{"Content-Type": {"application/grpc"}, "Te": {"trailers"}}

func (c etcdClient) open(ctx context.Context, method string, body io.Reader) (*http.Response, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, *endpoint+method, body)
	if err != nil {
		return nil, err
	}
	request.Header = grpcHeader
	return c.RoundTrip(request)
}

// call fails unless the response contains want.
func (c etcdClient) call(ctx context.Context, method string, message, want []byte) error {
	response, err := c.open(ctx, method, grpcFrame(message))
	if err != nil {
		return err
	}
	body, err := io.ReadAll(response.Body)
	if err = errors.Join(err, response.Body.Close()); err != nil {
		return err
	}
	if response.Trailer.Get("Grpc-Status") != "0" || !bytes.Contains(body, want) {
		return fmt.Errorf("%s: %s: %q", method, response.Status, cmp.Or(response.Trailer.Get("Grpc-Message"), response.Header.Get("Grpc-Message"), string(body)))
	}
	return nil
}

func (c etcdClient) put(ctx context.Context, key string, value []byte) error {
	return c.call(ctx, "/etcdserverpb.KV/Put", field(field(nil, 1, []byte(key)), 2, value), nil)
}

func etcdWriter(ctx context.Context, key string) (func() error, error) {
	c, value := dialEtcd(), randomValue()
	return func() error { return c.put(ctx, key, value) }, nil
}

func etcdReader(ctx context.Context, key string) (func() error, error) {
	c, value := dialEtcd(), randomValue()
	return func() error { return c.call(ctx, "/etcdserverpb.KV/Range", field(nil, 1, []byte(key)), value) }, c.put(ctx, key, value)
}

// etcdContender takes and releases the lock that all clients share.
func etcdContender(ctx context.Context, _ string) (func() error, error) {
	const firstNumber, secondNumber, seconds = 1 << 3, 2 << 3, 120
	c, id := dialEtcd(), rand.Uint64N(1<<62)+1
	lease, owned := binary.AppendUvarint([]byte{secondNumber}, id), fmt.Appendf(nil, "%s/%x", sharedLock, id)
	return func() error {
		if err := c.call(ctx, "/v3lockpb.Lock/Lock", append(field(nil, 1, []byte(sharedLock)), lease...), owned); err != nil {
			return err
		}
		return c.call(ctx, "/v3lockpb.Lock/Unlock", field(nil, 1, owned), nil)
	}, c.call(ctx, "/etcdserverpb.Lease/LeaseGrant", append([]byte{firstNumber, seconds}, lease...), nil)
}

// etcdWatcher writes a key, and waits for the event on another connection.
func etcdWatcher(ctx context.Context, key string) (func() error, error) {
	c, value := dialEtcd(), randomValue()
	endless, _ := io.Pipe()
	create := io.MultiReader(grpcFrame(field(nil, 1, field(nil, 1, []byte(key)))), endless)
	stream, err := dialEtcd().open(ctx, "/etcdserverpb.Watch/Watch", create)
	if err != nil {
		return nil, err
	}
	return func() error {
		if err := c.put(ctx, key, value); err != nil {
			return err
		}
		return expectFrame(stream.Body, value)
	}, expectFrame(stream.Body, nil)
}

func expectFrame(in io.Reader, want []byte) error {
	var header [frameHeader]byte
	if _, err := io.ReadFull(in, header[:]); err != nil {
		return err
	}
	message := make([]byte, binary.BigEndian.Uint32(header[1:]))
	if _, err := io.ReadFull(in, message); err != nil || bytes.Contains(message, want) {
		return err
	}
	return fmt.Errorf("unexpected message %q", message)
}

func reportLeader() error {
	client := http.Client{Transport: &http.Transport{}} // ignores proxy settings
	response, err := client.Get(*endpoint + "/metrics")
	if err != nil {
		return err
	}
	metrics, err := io.ReadAll(response.Body)
	fmt.Printf("leader=%d\n", bytes.Count(metrics, []byte("\netcd_server_is_leader 1\n")))
	return errors.Join(err, response.Body.Close())
}
