package shard

import "strings"

// Directive returns what CONFIG GET says of a directive of Redis' cluster mode, so that it describes how a shard
// behaves. ok is false if the configured value does.
func (n *Node) Directive(name string) (value string, ok bool) {
	switch strings.ToLower(name) {
	case "cluster-enabled", "cluster-allow-reads-when-down", "cluster-allow-pubsubshard-when-down":
		return "yes", true
	case "cluster-require-full-coverage", "cluster-allow-replica-migration":
		return "no", true
	case "cluster-replica-no-failover", "cluster-slave-no-failover":
		if n.host.Config().Managed {
			return "no", true
		}
		return "yes", true
	case "cluster-preferred-endpoint-type":
		if isName(n.self.Host) {
			return "hostname", true
		}
		return "ip", true
	case "cluster-announce-hostname":
		if isName(n.self.Host) {
			return n.self.Host, true
		}
		return "", true
	case "cluster-databases":
		return "1", true
	}
	return "", false
}
