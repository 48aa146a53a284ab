package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net/http"
)

var sharedTransport = newTransport()

// newTransport returns a persistent connection that speaks unencrypted HTTP/2, as gRPC does.
func newTransport() *http.Transport {
	t := &http.Transport{Protocols: new(http.Protocols), MaxConnsPerHost: 1, DisableCompression: true}
	t.Protocols.SetUnencryptedHTTP2(true)
	return t
}

// putRequest encodes a gRPC frame with an etcdserverpb.PutRequest. The value comes last.
func putRequest(key string, value []byte) []byte {
	const header, lengthDelimited = 5, 2
	frame := make([]byte, header)
	for i, field := range [][]byte{[]byte(key), value} {
		frame = append(frame, byte((i+1)<<3|lengthDelimited))
		frame = append(binary.AppendUvarint(frame, uint64(len(field))), field...)
	}
	binary.BigEndian.PutUint32(frame[1:], uint32(len(frame)-header))
	return frame
}

func etcdWriter(ctx context.Context, key string) (func() error, error) {
	transport, frame := sharedTransport, putRequest(key, randomValue())
	if !*shared {
		transport = newTransport()
	}
	header := http.Header{"Content-Type": {"application/grpc"}, "Te": {"trailers"}}
	return func() error {
		request, err := http.NewRequestWithContext(ctx, http.MethodPost, *endpoint+"/etcdserverpb.KV/Put", bytes.NewReader(frame))
		if err != nil {
			return err
		}
		request.Header = header
		response, err := transport.RoundTrip(request)
		if err != nil {
			return err
		}
		_, err = io.Copy(io.Discard, response.Body)
		if err = errors.Join(err, response.Body.Close()); err != nil {
			return err
		}
		if response.Trailer.Get("Grpc-Status") != "0" {
			return fmt.Errorf("put: %s: %s", response.Status, cmp.Or(response.Trailer.Get("Grpc-Message"), response.Header.Get("Grpc-Message")))
		}
		return nil
	}, nil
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
