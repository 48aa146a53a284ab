package sim

const (
	filePace  = "totem/srp/pace.go"
	fileFlow  = "totem/srp/flowcontrol.go"
	fileFirst = "totem/srp/tokenfirst.go"
)

// windowMutants break the rules by which windows grow, and those of a token that goes ahead of the messages.
var windowMutants = []codeMutant{
	{name: "windows do not shrink after a loss", file: filePace, in: "totem/srp", by: "TestPace", edits: []edit{
		{"			grown -= max(1, grown/4)\n", "			if !MUTANT {\n				grown -= max(1, grown/4)\n			}\n"}}},
	{name: "any loss is a want of room", file: filePace, in: "totem/srp", by: "TestFarAway", edits: []edit{
		{"	if grown <= lossyPace {\n", "	if MUTANT {\n		noise = 0\n	} else if grown <= lossyPace {\n"}}},
	{name: "rotations may take any time", file: filePace, in: "totem/srp", by: "TestPace", edits: []edit{
		{"	case p.took > longest:\n", "	case p.took > longest && !MUTANT:\n"}}},
	{name: "nobody waits for a few messages", file: filePace, in: "totem/srp", by: "TestPace", edits: []edit{
		{"		p.quick = quickVisits\n", "		if !MUTANT {\n			p.quick = quickVisits\n		}\n"}}},
	{name: "few large frames are still too many", file: filePace, in: "totem/srp", by: "TestPace", edits: []edit{
		{"	if p.quick > 0 && rotation", "	if p.quick > 0 && !MUTANT && rotation"}}},
	{name: "who sends less than others stays behind", file: filePace, in: "totem/srp", by: "TestPace", edits: []edit{
		{"	case behind:\n", "	case behind && !MUTANT:\n"}}},
	{name: "windows grow beyond their setting", file: filePace, in: "totem/srp", by: "TestPace", edits: []edit{
		{"	return min(visit, startVisit*grown/paceUnit), min(window, startWindow*max(grown, paceUnit)/paceUnit)\n",
			"	if MUTANT {\n		return startVisit * grown / paceUnit, startWindow * grown / paceUnit\n	}\n" +
				"	return min(visit, startVisit*grown/paceUnit), min(window, startWindow*max(grown, paceUnit)/paceUnit)\n"}}},
	{name: "windows do not grow", file: filePace, in: "totem/srp", by: "TestFarAway", edits: []edit{
		{"		grown += max(1, grown/8)\n", "		if !MUTANT {\n			grown += max(1, grown/8)\n		}\n"}}},
	{name: "who sends first takes the window", file: fileFlow, in: "totem/srp", by: "TestPace", edits: []edit{
		{"	n := max(share, window/uint32(max(members, 1)))\n", "	n := max(share, window/uint32(max(members, 1)))\n	if MUTANT {\n		n = window - min(sent, window)\n	}\n"}}},

	{name: "the token goes first where a node does not take it", file: fileFirst, in: "totem/srp", by: "TestTokenFirst", edits: []edit{
		{"len(f.first.able) == len(members)-1\n", "(MUTANT || len(f.first.able) == len(members)-1)\n"}}},
	{name: "nobody says that it takes a token first", file: fileFirst, in: "totem/srp", by: "TestTokenFirst", edits: []edit{
		{"	if !m.cfg.Adapt || m.members.state", "	if MUTANT || !m.cfg.Adapt || m.members.state"}}},
	{name: "few messages wait for the token", file: fileToken, in: "totem/srp", by: "TestTokenFirst", edits: []edit{
		{"m.cfg.isBurst(allowed, backlog)", "(MUTANT || m.cfg.isBurst(allowed, backlog))"}}},
	{name: "what follows the token is asked for at once", file: "totem/srp/fastretransmit.go", in: "totem/srp", by: "TestTokenFirst", edits: []edit{
		{"	case !tokenFirst:\n", "	case tokenFirst && MUTANT:\n		return 0\n	case !tokenFirst:\n"}}},
}
