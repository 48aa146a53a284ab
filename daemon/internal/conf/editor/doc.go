// Package editor changes keys and nodes in the text of a corosync.conf, and preserves all other lines.
//
// Keys have their cmap names, such as totem.token, totem.interface.LINK.knet_link_priority,
// logging.logger_subsys.SUBSYS.debug and nodelist.node.INDEX.name. In addition, node.NODE.KEY selects a node by name or
// ID. The package checks syntax only; package config gives the keys their meaning.
package editor
