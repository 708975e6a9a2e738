package v1alpha1

import (
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// AccessMode says who may connect to a cluster.
type AccessMode string

const (
	// AccessClosed: everybody needs a password.
	AccessClosed AccessMode = "Closed"
	// AccessOpen: everybody in the network may read and write everything.
	AccessOpen AccessMode = "Open"
)

// DefaultUser is the user of the Secret NAME-app: who gives only a password logs in as
// this one.
const DefaultUser = "default"

// UserSpec is a user of the cluster.
//
// +kubebuilder:validation:XValidation:rule="self.name == 'default' || has(self.passwordSecret) || has(self.passwordHashSecret)",message="users: passwordSecret is missing: name a Secret of this namespace and the key in it that holds the user's password"
// +kubebuilder:validation:XValidation:rule="self.name != 'default' || !has(self.passwordSecret)",message="users: the password of user default is in the Secret NAME-app: change it there, and leave passwordSecret out; spec.passwordSecret names another Secret for it"
type UserSpec struct {
	// name with which the user logs in. An entry "default" changes the rules of the user
	// of the Secret NAME-app, who may otherwise do everything.
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:XValidation:rule="self.matches('^[A-Za-z0-9][A-Za-z0-9._@-]*$')",message="users: name must hold only letters, digits and . _ @ -, and begin with a letter or a digit"
	// +kubebuilder:validation:XValidation:rule="!self.startsWith('lockstep-')",message="users: names that begin with lockstep- belong to the instances; choose another one"
	Name string `json:"name"`

	// passwordSecret is the Secret that holds the user's password, and the key in it. A new
	// password there works from the first login with it.
	// +optional
	PasswordSecret *corev1.SecretKeySelector `json:"passwordSecret,omitempty"`

	// passwordHashSecret is a Secret and the key in it that holds SHA-256 hashes of further passwords, in hexadecimal and
	// with spaces between them, as ACL LIST shows them after #. It lets the users of a migrated server keep their passwords.
	// +optional
	PasswordHashSecret *corev1.SecretKeySelector `json:"passwordHashSecret,omitempty"`

	// rules say which commands, keys and channels the user may use, as in ACL SETUSER:
	// "~cache:* +@read +@write -@dangerous".
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=1024
	// +kubebuilder:validation:XValidation:rule="self.matches('^[(]?([-+~%&][^ \\t\\r\\n]+|(?i:(all|reset)(keys|channels|commands|dbs)|nocommands)[)]?|(?i:db=)[^ \\t\\r\\n]+|[()])( +[(]?([-+~%&][^ \\t\\r\\n]+|(?i:(all|reset)(keys|channels|commands|dbs)|nocommands)[)]?|(?i:db=)[^ \\t\\r\\n]+|[()]))*$')",message="users: rules must be words of ACL SETUSER about commands (+get -@dangerous), keys (~cache:*) and channels (&news) with spaces between them; the password belongs in the Secret of passwordSecret, and a user is enabled as long as it is listed"
	Rules string `json:"rules"`

	// databases that the user may select and use; all of them when it is left out. They
	// limit the selectors in rules, too.
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:Minimum=0
	// +kubebuilder:validation:items:Maximum=16383
	// +listType=set
	// +optional
	Databases []int32 `json:"databases,omitempty"`
}

// Words are the user's rules as ACL SETUSER takes them.
func (u UserSpec) Words() []string {
	words := strings.Fields(u.Rules)
	if len(u.Databases) == 0 {
		return words
	}
	// A selector begins with all databases, whatever the user has, so each gets a last rule about
	// them. For the server it reaches from a word that begins with ( to the next that ends with ),
	// and other parentheses belong to patterns.
	begin := -1
	for i, word := range words {
		if begin < 0 && strings.HasPrefix(word, "(") {
			begin = i
		}
		if rest, ends := strings.CutSuffix(word, ")"); ends && begin >= 0 {
			selector := strings.Join(words[begin:i+1], " ")
			// In the same word, because the rest may end with a parenthesis too.
			words[i] = rest + " " + databasesRule(u.databasesOf(selector)) + ")"
			begin = -1
		}
	}
	return append(words, databasesRule(u.Databases))
}

// databasesOf returns those of the user's databases that a selector, written with its
// parentheses, allows: one that names fewer must not gain the others.
func (u UserSpec) databasesOf(selector string) []int32 {
	allowed := u.Databases
	for rule := range strings.FieldsSeq(strings.ToLower(selector[1 : len(selector)-1])) {
		switch list, named := strings.CutPrefix(rule, "db="); {
		case rule == "alldbs":
			allowed = u.Databases
		case rule == "resetdbs":
			allowed = nil
		case named:
			allowed = nil
			for number := range strings.SplitSeq(list, ",") {
				// The server reports what is no number.
				if db, err := strconv.ParseInt(number, 10, 32); err == nil && slices.Contains(u.Databases, int32(db)) {
					allowed = append(allowed, int32(db))
				}
			}
		}
	}
	return allowed
}

// databasesRule allows these databases and no others.
func databasesRule(databases []int32) string {
	if len(databases) == 0 {
		return "resetdbs"
	}
	numbers := make([]string, len(databases))
	for i, db := range slices.Sorted(slices.Values(databases)) {
		numbers[i] = strconv.Itoa(int(db))
	}
	return "db=" + strings.Join(numbers, ",")
}
