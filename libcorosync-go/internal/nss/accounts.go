package nss

import (
	"context"
	"errors"
	"fmt"
	"os/user"
	"strconv"
	"strings"
)

// UID returns the ID of the user with the given name.
func (s *System) UID(ctx context.Context, name string) (uint32, error) {
	return s.id(ctx, "passwd", name, func() (string, error) {
		u, err := user.Lookup(name)
		if err != nil {
			return "", err
		}
		return u.Uid, nil
	})
}

// GID returns the ID of the group with the given name.
func (s *System) GID(ctx context.Context, name string) (uint32, error) {
	return s.id(ctx, "group", name, func() (string, error) {
		g, err := user.LookupGroup(name)
		if err != nil {
			return "", err
		}
		return g.Gid, nil
	})
}

func (s *System) id(ctx context.Context, database, name string, fromFile func() (string, error)) (uint32, error) {
	text, err := bounded(ctx, s.timeout, func(ctx context.Context) (string, error) {
		id, fileErr := fromFile()
		// getent takes a number as an ID and truncates it, so "4294967296" would be root.
		numeric := strings.Trim(strings.TrimSpace(name), "+0123456789") == ""
		if numeric || fileErr == nil && s.sources(database).filesFirst {
			return id, fileErr
		}
		out, err := s.getent(ctx, database, name)
		if id, ok := parseID(out); ok {
			return id, nil
		}
		if fileErr != nil {
			return "", errors.Join(fileErr, err)
		}
		return id, nil
	})
	if err != nil {
		return 0, err
	}
	id, err := strconv.ParseUint(text, 10, 32)
	if err != nil {
		return 0, fmt.Errorf("%s entry of %s: %w", database, name, err)
	}
	return uint32(id), nil
}

// parseID returns the third field of a passwd or group entry.
func parseID(out string) (id string, ok bool) {
	if fields := strings.SplitN(out, ":", 4); len(fields) == 4 {
		return fields[2], true
	}
	return "", false
}
