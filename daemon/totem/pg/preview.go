package pg

// Preview shows the messages of a group that begin in a frame. The last one may be incomplete.
func Preview(frame []byte, foreign bool, group string, show func(msg []byte, foreign bool)) {
	count, ok := checkFrame(frame, foreign)
	if !ok {
		return
	}
	continued, lens := frame[5] != 0, frame[frameHeader:]
	data := lens[lenSize*count:]
	for i := range count {
		n := int(u16(lens[lenSize*i:], foreign))
		set, msg, ok := splitGroups(data[:n], foreign)
		if data = data[n:]; !ok || i == 0 && continued {
			continue
		}
		for g := range groups {
			if set&(1<<g) != 0 && groups[g].name == group {
				show(msg, foreign)
			}
		}
	}
}
