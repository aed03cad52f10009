// Serves each ending by HTTP or by gRPC: `endings http PORT` or `endings grpc PORT`.
package main

import (
	"context"
	"errors"
	"log"
	"net"
	"net/http"
	"os"
	"path"
	"time"

	"go.opentelemetry.io/contrib/instrumentation/google.golang.org/grpc/otelgrpc"
	"go.opentelemetry.io/contrib/instrumentation/net/http/otelhttp"
	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/exporters/otlp/otlptrace/otlptracegrpc"
	"go.opentelemetry.io/otel/sdk/trace"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/emptypb"
)

const tooLong = 6 * time.Second

func serveHTTP(listener net.Listener) error {
	mux := http.NewServeMux()
	answer := func(w http.ResponseWriter, _ *http.Request) { w.Write([]byte("done")) }
	mux.HandleFunc("GET /result", answer)
	mux.HandleFunc("GET /marker", answer)
	mux.HandleFunc("GET /throw", func(http.ResponseWriter, *http.Request) { panic(errors.New("no stock")) })
	mux.HandleFunc("GET /late_throw", func(w http.ResponseWriter, r *http.Request) {
		answer(w, r)
		http.NewResponseController(w).Flush()
		panic(errors.New("no stock"))
	})
	mux.Handle("GET /time_limit", http.TimeoutHandler(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { time.Sleep(tooLong) }), time.Second, ""))
	return http.Serve(listener, otelhttp.NewHandler(mux, "endings"))
}

func handle(_ any, stream grpc.ServerStream) error {
	method, _ := grpc.MethodFromServerStream(stream)
	switch path.Base(method) {
	case "throw":
		return errors.New("no stock")
	case "late_throw":
		stream.SendMsg(&emptypb.Empty{})
		return errors.New("no stock")
	case "unencodable":
		return stream.SendMsg("no message")
	case "refusal":
		return status.Error(codes.InvalidArgument, "no such size")
	case "time_limit":
		time.Sleep(tooLong)
	}
	return stream.SendMsg(&emptypb.Empty{})
}

func main() {
	exporter, err := otlptracegrpc.New(context.Background())
	if err != nil {
		log.Fatal(err)
	}
	otel.SetTracerProvider(trace.NewTracerProvider(trace.WithBatcher(exporter)))
	listener, err := net.Listen("tcp", "127.0.0.1:"+os.Args[2])
	if err != nil {
		log.Fatal(err)
	}
	if os.Args[1] == "http" {
		log.Fatal(serveHTTP(listener))
	}
	log.Fatal(grpc.NewServer(grpc.StatsHandler(otelgrpc.NewServerHandler()), grpc.UnknownServiceHandler(handle)).Serve(listener))
}
