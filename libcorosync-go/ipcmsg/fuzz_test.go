package ipcmsg

import "encoding/binary"

// execView gives an ExecViewMsg the Append method of the other messages.
type execView struct {
	ExecViewMsg
	order binary.ByteOrder
}

func (x execView) Append(dst []byte) []byte { return x.ExecViewMsg.Append(dst, 0, x.order) }

// fuzzOnly returns the formats that FuzzParse reads besides those with a specified size.
func fuzzOnly() []message {
	list := []message{
		msg("confdb find", Confdb1xFind{}, 0, ParseConfdb1xFind),
		msg("confdb found", Confdb1xFound{}, 0, ParseConfdb1xFound),
		msg("confdb key get", Confdb1xKeyGet{}, 0, ParseConfdb1xKeyGet),
		msg("confdb value", Confdb1xValue{}, 0, ParseConfdb1xValue),
		msg("pload start of 1.x", Pload1xStart{}, 0, ParsePload1xStart),
		msg("view incidents", ViewIncidentsRequest{}, 0, ParseViewIncidentsRequest),
		msg("view request", ViewAskRequest{}, 0, ParseViewAskRequest),
		msg("view response", ViewAskResponse{}, 0, ParseViewAskResponse),
		msg("votequorum info of 1.x", Votequorum1xInfo{}, 0, ParseVotequorum1xInfo),
		msg("qdisk register", Votequorum1xQdiskRegister{}, 0, ParseVotequorum1xQdiskRegister),
		msg("qdisk poll", Votequorum1xQdiskPoll{}, 0, ParseVotequorum1xQdiskPoll),
		msg("qdisk info", Votequorum1xQdiskInfo{}, 0, ParseVotequorum1xQdiskInfo),
	}
	for _, order := range []binary.ByteOrder{binary.LittleEndian, binary.BigEndian} {
		list = append(list, msg("exec view", execView{order: order}, 0, func(b []byte) (execView, error) {
			x, err := ParseExecView(b, order)
			return execView{x, order}, err
		}))
	}
	return list
}
