// Prints the errors that client-go returns from a real API server which has no room for a request.
// The arguments are the server's address and its certificate.
package main

import (
	"context"
	"fmt"
	"os"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/client-go/rest"
)

// The typed client sends the same requests, but it would compile the types of all resources.
func main() {
	config := rest.Config{Host: os.Args[1], APIPath: "/apis", BearerToken: "plain"}
	config.CAFile = os.Args[2]
	config.GroupVersion = &schema.GroupVersion{Group: "coordination.k8s.io", Version: "v1"}
	config.NegotiatedSerializer = serializer.NewCodecFactory(runtime.NewScheme()).WithoutConversion()
	client, err := rest.RESTClientFor(&config)
	if err != nil {
		panic(err)
	}
	for _, request := range []*rest.Request{client.Post(), client.Put().Name("a")} {
		err := request.Namespace("default").Resource("leases").Do(context.Background()).Error()
		status := err.(apierrors.APIStatus).Status()
		delay, _ := apierrors.SuggestsClientDelay(err)
		fmt.Println(status.Code, status.Reason, delay, err)
	}
}
