package instance

// During an upgrade the operator looks after the servers of release 0.8.0, and after a rollback the operator of
// 0.8.0 looks after newer ones. Both sides ignore unknown fields, in requests and in statuses.

// Both sides send LevelHeader with the value Level in every request and answer. Only release 0.8.0 reads the header, and
// takes a peer without it for one that knows no passwords: a starting server of 0.8.0 would then let everybody in.
const (
	LevelHeader = "Lockstep-Api-Level"
	Level       = "2"
)
