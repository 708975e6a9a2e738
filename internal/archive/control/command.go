// Package control is the contract between lockstep-archiver and the operator: the
// archiver's command line, its HTTP API, and the results of its jobs.
//
// It imports only the standard library, so the operator links no cloud SDK.
// Operator and archiver may be of different releases: fields are only ever added.
package control

import (
	"strconv"
	"strings"
	"time"
)

// Program is the archiver's name in the image's PATH.
const Program = "lockstep-archiver"

// The subcommands of Program.
const (
	CommandRun     = "run"
	CommandList    = "list"
	CommandRestore = "restore" // takes the data directory as its argument
	CommandVerify  = "verify"
	// CommandSearch finds writes in the log. It needs little memory, and no disk.
	CommandSearch = "search"
	// CommandRestoreKeys brings keys back into a running server. Like verify, it needs an instance's memory and FlagScratch.
	CommandRestoreKeys = "restore-keys"
)

// Flags that locate an archive. A location is a URL that holds any number of archives:
//
//	s3://BUCKET/PREFIX?region=REGION&endpoint=URL
//	gs://BUCKET/PREFIX?endpoint=URL
//	azblob://CONTAINER/PREFIX?account=NAME&endpoint=URL
//	file:///DIRECTORY
const (
	FlagTo   = "to"   // the location, for run
	FlagFrom = "from" // the location, for the other subcommands
	// FlagArchive names one archive of the location. Readers may omit it if there is only one.
	FlagArchive = "archive"
	FlagStoreCA = "store-ca-file" // PEM, trusted in addition to the system's roots
	// FlagHistory chooses within an archive: a History's ID, the beginning of one, or NewestHistory.
	FlagHistory = "history"
	// FlagNamespace is recorded by run. Readers take another namespace's archive only if FlagArchive names it.
	FlagNamespace = "namespace"
)

// NewestHistory is the history that was archived last, whatever came before it.
const NewestHistory = "newest"

// EnvNamespace is the default of FlagNamespace.
const EnvNamespace = "LOCKSTEP_ARCHIVE_NAMESPACE"

// EnvRefusePlaintext, unless it is empty, refuses each request without TLS that would leave Kubernetes. An endpoint that the
// location's URL shows to be outside is exempt, because the API server has judged that URL.
const EnvRefusePlaintext = "LOCKSTEP_REFUSE_PLAINTEXT"

// EnvMaxMemory has restore end with NeedsMemory, before it downloads anything, if the data would need more memory than
// so many bytes.
const EnvMaxMemory = "LOCKSTEP_RESTORE_MAXMEMORY"

// Flags of run.
const (
	FlagInterval  = "interval"  // Go duration: how long a write waits for its upload
	FlagSchedule  = "schedule"  // of bases: five cron fields in UTC, @daily, or @every 6h
	FlagRetention = "retention" // Go duration, or days as in 30d; 0 keeps everything
	// FlagEncryption is S3's server-side encryption: AES256, aws:kms or aws:kms:dsse.
	FlagEncryption = "encryption"
	// FlagEncryptionKey is a KMS key (S3, Google) or an encryption scope (Azure).
	FlagEncryptionKey = "encryption-key"
	FlagListen        = "listen" // address of the API, which requires mutual TLS
	// FlagTLSDir holds tls.crt, tls.key and ca.crt of the cluster's instances. The
	// archiver presents that certificate to the operator and to its sources.
	FlagTLSDir     = "tls-dir"
	FlagHTTPListen = "http-listen" // address of PathHealth and PathMetrics, without TLS
)

// Flags of restore. Without one of the first three it restores the latest state.
const (
	FlagUntil       = "until" // RFC 3339
	FlagBeforeFlush = "before-flush"
	FlagBackup      = "backup"
	// FlagFor names the owner of the data. A directory that was restored for the
	// same owner is left alone, without a request to the store.
	FlagFor = "for"
	// FlagAllowEmpty succeeds without data if the location can be listed and has no backup.
	// With FlagFor and the latest state as the target, a directory that holds data is Kept.
	FlagAllowEmpty = "allow-empty"
	// FlagRDB writes dump.rdb instead of appendonlydir, for a server with appendonly no.
	// It needs an instance's memory.
	FlagRDB = "rdb"
	// FlagInPlace restores for the archive's own source, which has lost its data. It takes the
	// NewestHistory and keeps its replication ID and offset, so that archiver and standby see
	// the same history go on. A directory that holds data is Kept.
	FlagInPlace = "in-place"
	// FlagDisplace gives the replication offset of the data that the directory holds. With FlagInPlace, and an archive
	// that reaches further, that data is moved into DisplacedDir instead of being Kept.
	FlagDisplace = "displace"
	// FlagAheadOf is REPLICATION-ID:OFFSET of the best volume that an earlier cluster has left. With FlagInPlace, it takes
	// the archive that has gone on from that data. If none has more, the outcome is Kept, or Empty for an empty directory.
	FlagAheadOf = "ahead-of"
)

// DisplacedDir is the directory, within a data directory, that keeps what FlagDisplace has moved.
func DisplacedDir(offset int64) string { return "displaced-" + strconv.FormatInt(offset, 10) }

// Flags of search and restore-keys. Both take FlagUntil, and restore-keys the other targets too.
const (
	// FlagSetAside is for restore-keys, in place of an archive: HOST:PORT of an instance that has set data aside. It
	// is reached with the login and the encryption of FlagInto.
	FlagSetAside = "set-aside"

	FlagKey     = "key"     // of a search: the name of a key, in place of a pattern; may be repeated
	FlagMatch   = "match"   // a pattern of keys, as for SCAN; may be repeated
	FlagDB      = "db"      // only this database
	FlagCommand = "command" // search: a command's name; may be repeated
	FlagSince   = "since"   // search: RFC 3339, or a duration before the archive's end
	FlagLimit   = "limit"   // search: how many writes to show
	FlagLatest  = "latest"  // search: show the last writes that match instead of the first
	// FlagValues shows users' values, which then stand in the pod's log: the arguments of writes, or what the keys held.
	FlagValues = "values"

	FlagInto      = "into" // redis[s]://[USER@]HOST:PORT of the primary; FlagTLSDir applies
	FlagDryRun    = "dry-run"
	FlagReplace   = "replace"    // overwrites keys that exist
	FlagAs        = "as"         // the keys' new name, in which a * stands for the old one
	FlagShiftTTLs = "shift-ttls" // gives each key the TTL that it had left at the target
	// FlagAllowEviction sends keys although they do not fit below the server's maxmemory.
	FlagAllowEviction = "allow-eviction"
)

// EnvTargetPassword has the password for FlagInto.
const EnvTargetPassword = "LOCKSTEP_TARGET_PASSWORD"

// FlagJSON makes list print []Listing, search Findings and restore-keys a Result, as one line.
const FlagJSON = "json"

// Flags of verify, which needs an instance's memory.
const (
	FlagScratch = "scratch" // a directory with space for one restore
	FlagRecent  = "recent"  // reads only the last two bases and the log behind them
)

// FlagResultFile is where restore, restore-keys and verify write their Result, also after a failure.
const FlagResultFile = "result-file"

// Defaults of run.
const (
	DefaultInterval  = 5 * time.Second // leaves as long again for the upload, within an RPO of 10 s
	DefaultSchedule  = "@daily"
	DefaultRetention = 30 * 24 * time.Hour
)

// Environment variables with credentials. Without them each SDK looks for a workload identity.
const (
	EnvS3AccessKeyID     = "AWS_ACCESS_KEY_ID"
	EnvS3SecretAccessKey = "AWS_SECRET_ACCESS_KEY"
	EnvS3SessionToken    = "AWS_SESSION_TOKEN"
	EnvGoogleCredentials = "GOOGLE_CREDENTIALS" // the content of a service account's JSON key
	EnvAzureAccount      = "AZURE_STORAGE_ACCOUNT"
	EnvAzureKey          = "AZURE_STORAGE_KEY"
	EnvAzureSASToken     = "AZURE_STORAGE_SAS_TOKEN"
)

// Arg formats a flag with its value.
func Arg(flag, value string) string { return "--" + flag + "=" + value }

// ArchiveName names the archive of one cluster. A recreated cluster has another UID,
// so it never writes into the archive that it was restored from.
func ArchiveName(created time.Time, uid string) string {
	return created.UTC().Format("20060102T150405Z") + "-" + uid
}

// PatternOf returns the value of FlagMatch that matches only one key.
func PatternOf(key string) string {
	return strings.NewReplacer(`\`, `\\`, "*", `\*`, "?", `\?`, "[", `\[`, "]", `\]`).Replace(key)
}
