package sim

const (
	filePace   = "totem/srp/window.go"
	fileBudget = "totem/srp/budget.go"
	fileFlow   = "totem/srp/flowcontrol.go"
	fileFirst  = "totem/srp/tokenfirst.go"
)

// windowMutants break the rules by which windows grow, and those of a token that goes ahead of the messages.
var windowMutants = []codeMutant{
	{name: "windows do not shrink after a loss", file: filePace, in: "totem/srp", by: "TestPace", edits: []edit{
		{"		if w.recovering == 0 {", "		if !MUTANT && w.recovering == 0 {"}}},
	{name: "any loss is a want of room", file: filePace, in: "totem/srp", by: "TestFarAway", edits: []edit{
		{"	if int(scale) <=", "	if MUTANT {\n		noise = 0\n	} else if int(scale) <="}}},
	{name: "rotations may take any time", file: fileBudget, in: "totem/srp", by: "TestPace", edits: []edit{
		{"	if carried >= burst {", "	if MUTANT || carried >= burst {"}}},
	{name: "nobody waits for a few messages", file: fileBudget, in: "totem/srp", by: "TestPace", edits: []edit{
		{"		if quick {", "		if quick && !MUTANT {"}}},
	{name: "windows grow beyond their setting", file: filePace, in: "totem/srp", by: "TestPace", edits: []edit{
		{"	return min(visit, startVisit*", "	if MUTANT {\n		visit, rotation = MaxVisit, MaxWindow\n	}\n	return min(visit, startVisit*"}}},
	{name: "windows do not grow", file: filePace, in: "totem/srp", by: "TestFarAway", edits: []edit{
		{"	case backlog <= visit:", "	case MUTANT || backlog <= visit:"}}},
	{name: "who sends first takes the window", file: fileFlow, in: "totem/srp", by: "TestPace", edits: []edit{
		{"	n := max(share, window/uint32(max(members, 1)), 1)\n", "	n := max(share, window/uint32(max(members, 1)), 1)\n	if MUTANT {\n		n = window - min(sent, window)\n	}\n"}}},

	{name: "the token goes first where a node does not take it", file: fileFirst, in: "totem/srp", by: "TestTokenFirst", edits: []edit{
		{"len(f.first.able) == len(members)-1\n", "(MUTANT || len(f.first.able) == len(members)-1)\n"}}},
	{name: "nobody says that it takes a token first", file: fileFirst, in: "totem/srp", by: "TestTokenFirst", edits: []edit{
		{"	if !m.cfg.Adapt || m.members.state", "	if MUTANT || !m.cfg.Adapt || m.members.state"}}},
	{name: "few messages wait for the token", file: fileToken, in: "totem/srp", by: "TestTokenFirst", edits: []edit{
		{"m.cfg.isBurst(allowed, backlog)", "(MUTANT || m.cfg.isBurst(allowed, backlog))"}}},
	{name: "what follows the token is asked for at once", file: "totem/srp/fastretransmit.go", in: "totem/srp", by: "TestTokenFirst", edits: []edit{
		{"	case !tokenFirst:\n", "	case tokenFirst && MUTANT:\n		return 0\n	case !tokenFirst:\n"}}},
}
