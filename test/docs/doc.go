// Package docs keeps the manual true to the code. It generates the pages of docs/reference and fails when
// one is stale (`make docs` rewrites them), follows every link within the repository, and has an API server
// validate every manifest.
//
// It also runs the quick start and the samples in the embedded demo (`make test-demo`). The page of directives is
// generated in server/process/config, whose table is not exported.
package docs
