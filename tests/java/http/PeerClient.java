import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** A transport that is a class without an interface. */
final class PeerClient {
  private final HttpClient http = HttpClient.newHttpClient();

  CompletableFuture<Boolean> requestVote(String peer, int term) {
    URI address = URI.create("http://" + peer + ":7000/vote?term=" + term);
    HttpRequest request = HttpRequest.newBuilder(address).timeout(Duration.ofSeconds(1)).build();
    return http.sendAsync(request, HttpResponse.BodyHandlers.discarding())
        .thenApply(response -> response.statusCode() == 200);
  }
}
