package storetest

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strconv"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/service/s3"

	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/server/servertest"
)

const accessKey, secretKey = "testkey", "testsecret1"

// S3 starts SeaweedFS on an IP address of this machine.
func S3(t testing.TB, ip string) Store {
	t.Helper()
	program, port := Install(t, "seaweedfs"), strconv.Itoa(servertest.FreePort(t))
	s := Store{Scheme: "s3", Endpoint: "http://" + net.JoinHostPort(ip, port), Env: map[string]string{
		control.EnvS3AccessKeyID: accessKey, control.EnvS3SecretAccessKey: secretKey,
		"AWS_EC2_METADATA_DISABLED": "true", "AWS_CONFIG_FILE": os.DevNull, "AWS_SHARED_CREDENTIALS_FILE": os.DevNull,
	}}
	args := []string{
		"server", "-dir=.", "-ip=" + ip, "-ip.bind=" + ip, "-master.telemetry=false", "-master.peers=none",
		"-master.volumeSizeLimitMB=64", "-volume.max=200", "-s3", "-s3.port=" + port, "-s3.port.iceberg=0",
	}
	for _, flag := range []string{"master.port", "master.port.grpc", "volume.port", "volume.port.grpc", "filer.port", "filer.port.grpc", "s3.port.grpc"} {
		args = append(args, fmt.Sprintf("-%s=%d", flag, servertest.FreePort(t)))
	}
	s.Start(t, func() error {
		if err := prepareS3(t.Context(), s.Endpoint); err != nil {
			return err
		}
		// SeaweedFS stalls its second write for some 13 s, which must not count against a test's deadline.
		return prepareS3(t.Context(), s.Endpoint)
	}, program, args...)
	return s
}

// prepareS3 makes the bucket and writes to it, since the S3 port opens before there is a volume.
func prepareS3(ctx context.Context, endpoint string) error {
	ctx, cancel := context.WithTimeout(ctx, servertest.Deadline)
	defer cancel()
	client := s3.New(s3.Options{
		Region: "us-east-1", BaseEndpoint: &endpoint, UsePathStyle: true, RetryMaxAttempts: 1,
		Credentials: credentials.NewStaticCredentialsProvider(accessKey, secretKey, ""),
	})
	_, created := client.CreateBucket(ctx, &s3.CreateBucketInput{Bucket: new(Bucket)}) // an earlier attempt may have
	_, put := client.PutObject(ctx, &s3.PutObjectInput{Bucket: new(Bucket), Key: new("probe"), Body: strings.NewReader("probe"), IfNoneMatch: new("*")})
	_, deleted := client.DeleteObject(ctx, &s3.DeleteObjectInput{Bucket: new(Bucket), Key: new("probe")})
	if put != nil {
		return errors.Join(created, put)
	}
	return deleted
}
