import com.sun.net.httpserver.HttpServer;
import java.math.BigInteger;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** GET /N adds a number, and GET / lists all. They are kept as squares, which gives the compilers and the collector work. */
class Numbers {
    public static void main(String[] arguments) throws Exception {
        List<BigInteger> squares = new ArrayList<>();
        HttpServer server = HttpServer.create(new InetSocketAddress(8080), 0);
        server.createContext("/", exchange -> {
            String number = exchange.getRequestURI().getPath().substring(1);
            if (!number.isEmpty()) {
                squares.add(new BigInteger(number).pow(2));
            }
            byte[] list = squares.stream().map(square -> square.sqrt() + "\n").collect(Collectors.joining()).getBytes();
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(list);
            exchange.close();
        });
        server.start();
    }
}
