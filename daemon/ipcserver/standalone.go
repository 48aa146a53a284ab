package ipcserver

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"

	"github.com/corosync-go/corosync/daemon/icmap"
	"github.com/corosync-go/corosync/libcorosync-go/coroipc"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/ipcmsg"
)

// maxStandaloneRequest exceeds the largest value that libconfdb sends, together with its header.
const maxStandaloneRequest = 2 * coroipc.BufferBytes

// ServeConfdb presents db as the object database of corosync 1.x to one libconfdb in standalone mode, until the
// client closes the stream. It first sends a bare response to say that it is ready. There is no tracking.
func ServeConfdb(db *icmap.Map, client io.ReadWriter) error {
	view := (&Server{cfg: Config{DB: db}}).dialect(coroipc.ServiceConfdb, true)
	response := short(0, cserr.OK)
	for {
		swapSizeAndID(response)
		if _, err := client.Write(response); err != nil {
			return err
		}
		request, err := readStandalone(client)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		if id := idOf(request); id == ipcmsg.Confdb1xReqTrackStart || id == ipcmsg.Confdb1xReqTrackStop {
			response = short(0, cserr.NotSupported)
		} else {
			_, response = view.request(request)
		}
	}
}

// readStandalone returns the next request, with the header of 3.x that dialects expect.
func readStandalone(client io.Reader) ([]byte, error) {
	header := make([]byte, ipcmsg.RequestHeaderSize)
	if _, err := io.ReadFull(client, header); err != nil {
		return nil, err
	}
	size := int(binary.NativeEndian.Uint32(header))
	if size < len(header) || size > maxStandaloneRequest {
		return nil, fmt.Errorf("invalid request size %d", size)
	}
	request := append(header, make([]byte, size-len(header))...)
	_, err := io.ReadFull(client, request[len(header):])
	swapSizeAndID(request)
	return request, err
}

// swapSizeAndID converts between the message headers of 1.x and 3.x.
func swapSizeAndID(message []byte) {
	first, second := [4]byte(message), [4]byte(message[8:])
	copy(message, second[:])
	copy(message[8:], first[:])
}
