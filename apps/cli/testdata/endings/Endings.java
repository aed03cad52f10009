import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;

/** Serves each ending at the port that is its argument. */
public class Endings {
  public static void main(String[] args) throws IOException {
    HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", Integer.parseInt(args[0])), 0);
    server.createContext("/result", exchange -> { begin(exchange); exchange.close(); });
    server.createContext("/marker", exchange -> { begin(exchange); exchange.close(); });
    server.createContext("/throw", exchange -> { throw new IllegalStateException("no stock"); });
    server.createContext("/late_throw", exchange -> { begin(exchange); throw new IllegalStateException("no stock"); });
    server.start();
  }

  private static void begin(HttpExchange exchange) throws IOException {
    exchange.sendResponseHeaders(200, 0);
    exchange.getResponseBody().write('1');
    exchange.getResponseBody().flush();
  }
}
