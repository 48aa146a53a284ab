// Package clm tells which nodes are members of the cluster, and since when.
//
//	client, err := clm.Dial(ctx)
//	if err != nil {
//		return err
//	}
//	defer client.Close()
//	err = client.Track(ctx, func(v clm.View) {
//		fmt.Println(len(v.Members), "members,", len(v.Joined), "have come,", len(v.Left), "have gone")
//	})
//	if err != nil {
//		return err
//	}
//	return client.Run(ctx) // calls back until ctx ends
//
// All nodes have the same views, in the same order. A node is a member if the service runs on it, and if it is in the part of the
// cluster that has quorum. Package quorum tells of nodes without this service too.
//
// A node without quorum refuses to report a view. A tracker there misses the views until the node is back, and then gets one view with
// the net change, in which its own node has left. Every call returns when its context ends; a cancelled Track is undone.
//
// "corosync-cfgtool --load openais_clm" starts the service, corosync_saf(7) tells more.
//
// An error says what was attempted. errors.Is tells errors apart: by [ErrNotRunning] and by the result codes of package cserr, which
// each method lists.
package clm
