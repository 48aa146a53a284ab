package main

import "github.com/corosync-go/corosync/libcorosync-go/cmd/internal/xmlproc"

func main() { xmlproc.Main() }
