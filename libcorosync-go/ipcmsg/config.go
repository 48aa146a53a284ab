package ipcmsg

// ViewReqConfig is the request of corosyncctl. Its body and that of its response are JSON. Only root may send it.
const ViewReqConfig = 4
