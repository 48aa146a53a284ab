(*
Module: Corosync
  Parses corosync.conf(5) and the files of uidgid.d.

  A section is a node with children, and a key is a node with a value. The lens
  knows the syntax, not the keys: check the result with corosync -t.

  As for the daemon, a value runs to the end of its line, and quotes and "#" are
  part of it. A key without a value appears as the value of a node "#empty",
  because Augeas could not tell it from a section. Sections nest four deep.
*)
module Corosync =

autoload xfm

let name = /[A-Za-z0-9_][A-Za-z0-9_.-]*/
let text = /[^{ \t\r\n]([^{\r\n]*[^{ \t\r\n])?/
let margin = del /[ \t]*/ ""
let newline = del /[ \t\r]*\n/ "\n"

let blank = [ del /[ \t\r]*(#[ \t\r]*)?\n/ "\n" ]
let remark = [ label "#comment" . del /[ \t]*#[ \t]*/ "# "
             . store /[^ \t\r\n]([^\r\n]*[^ \t\r\n])?/ . newline ]
let assignment = [ margin . key name . del /[ \t]*:[ \t]*/ ": " . store text . newline ]
let unset = [ label "#empty" . margin . store name . del /[ \t]*:/ ":" . newline ]
let line = blank | remark | assignment | unset

let nest (inner:lens) =
  ( line
  | [ margin . key name . del /[ \t]*(:[ \t]*)?\{/ " {" . newline
    . inner . margin . del "}" "}" . newline ] )*

(* The parentheses contain U+FEFF, for which Augeas has no escape. *)
let byte_order_mark = del /(﻿)?/ ""

(* View: lns *)
let lns = byte_order_mark . nest (nest (nest (nest (line*))))

let files = incl "/etc/corosync/corosync.conf"
          . incl "/etc/corosync/uidgid.d/*"
          . incl "/etc/corosync/uidgid.d/read-only/*"
          . Util.stdexcl

let xfm = transform lns files
