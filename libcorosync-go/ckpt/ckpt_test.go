package ckpt_test

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/corosync-go/corosync/libcorosync-go/ckpt"
	"github.com/corosync-go/corosync/libcorosync-go/cserr"
	"github.com/corosync-go/corosync/libcorosync-go/evt"
	"github.com/corosync-go/corosync/tests/onenode"
)

var want = onenode.Want

func TestSections(t *testing.T) {
	ctx, client := onenode.Dial(t, ckpt.Dial)
	c, err := client.Create(ctx, "t", ckpt.Attributes{Sections: 3, SectionBytes: 700 << 10})
	want(t, err, nil)
	long := bytes.Repeat([]byte("0123456789"), 60<<10) // is read in two pieces
	want(t, c.Write(ctx, "a", long), nil)
	if got, err := c.Read(ctx, "a"); err != nil || !bytes.Equal(got, long) {
		t.Errorf("%d bytes, %v", len(got), err)
	}
	want(t, c.WriteAt(ctx, "a", []byte("new"), 5), nil)
	if got, err := c.Read(ctx, "a"); err != nil || string(got[:10]) != "01234new89" {
		t.Errorf("%q %v", got[:10], err)
	}
	want(t, c.Write(ctx, "a", make([]byte, 701<<10)), cserr.InvalidParam)
	want(t, c.WriteAt(ctx, "b", nil, 0), cserr.NotExist)
	name, err := c.Add(ctx, []byte("x"))
	if err != nil || name == "" {
		t.Errorf("%q %v", name, err)
	}
	want(t, c.Write(ctx, "b", nil), nil)
	want(t, c.Write(ctx, "c", nil), cserr.NoSpace)
	want(t, c.Write(ctx, strings.Repeat("n", 257), nil), cserr.InvalidParam)
	want(t, c.Delete(ctx, "b"), nil)
	want(t, c.Delete(ctx, "b"), cserr.NotExist)
	at := time.Now().Add(time.Hour)
	want(t, c.Expire(ctx, name, at), nil)
	for s, err := range c.Sections(ctx) {
		if err != nil || s.Name == "a" && !s.Expires.IsZero() || s.Name == name && !s.Expires.Equal(at) || time.Since(s.Written) > time.Minute {
			t.Errorf("%+v %v", s, err)
		}
	}
	want(t, c.Expire(ctx, name, time.Time{}), nil)
	if s, err := c.Status(ctx); err != nil || s.Count != 2 || s.Bytes != len(long)+1 || s.Sections != 3 || s.SectionBytes != 700<<10 || s.Loose {
		t.Errorf("%+v %v", s, err)
	}
}

// The daemon of these tests has the checkpoint service only.
func TestServiceThatDoesNotRun(t *testing.T) {
	ctx, _ := onenode.Dial(t, ckpt.Dial)
	_, err := evt.Dial(ctx)
	want(t, err, cserr.NotSupported)
	if text := "evt: connect: the service is not running on this node: corosync-cfgtool --load openais_evt starts it"; err.Error() != text {
		t.Errorf("%v\n%s", err, text)
	}
}

func TestLifeOfCheckpoint(t *testing.T) {
	ctx, client := onenode.Dial(t, ckpt.Dial)
	_, err := client.Open(ctx, "none")
	want(t, err, cserr.NotExist)
	if err.Error() != `ckpt: open "none": does not exist` {
		t.Error(err)
	}
	_, err = client.Open(ctx, strings.Repeat("n", 257))
	want(t, err, cserr.NameTooLong)
	c, err := client.Create(ctx, "life", ckpt.Attributes{Loose: true})
	want(t, err, nil)
	_, err = client.Create(ctx, "life", ckpt.Attributes{})
	want(t, err, cserr.Exist)
	want(t, c.Retain(ctx, time.Minute), nil)
	if s, err := c.Status(ctx); err != nil || !s.Loose || s.Retention != time.Minute {
		t.Errorf("%+v %v", s, err)
	}
	want(t, client.Unlink(ctx, "life"), nil)
	want(t, client.Unlink(ctx, "life"), cserr.NotExist)
	want(t, c.Retain(ctx, time.Minute), cserr.BadOperation)
	want(t, c.Write(ctx, "still", []byte("here")), nil)
	want(t, c.Close(ctx), nil)
	want(t, c.Write(ctx, "still", nil), cserr.NotExist)
	want(t, client.Close(), nil)
	want(t, client.Unlink(ctx, "life"), cserr.BadHandle)
}
