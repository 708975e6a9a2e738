// Package docs keeps the manual true to the code. It generates the pages of docs/reference and fails when
// one is stale (`make docs` rewrites them), follows every link within the repository, and has an API server
// validate every manifest.
//
// The page of directives is generated in server/config, whose table is not exported, and test/e2e runs the
// quick start.
package docs
