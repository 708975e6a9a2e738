// Package script runs scripts and function libraries in Redis' sandbox: the tables
// redis and server, cjson, cmsgpack, bit and struct beside Lua's own library,
// globals that cannot be changed, and Redis' conversions of errors and replies.
//
// The package reaches the server through the interface Host: it knows no
// connections and no data, and does not decide whether a command may run. An Engine
// belongs to the goroutine of its host.
//
//	engine.go     the sandbox, and running a script in it
//	api.go        the functions of the redis table
//	convert.go    replies from commands to Lua, and from Lua to clients
//	libraries.go  function libraries: loading and calling
//	cjson*.go, cmsgpack.go, structlib.go, bitlib.go   the libraries
package script
