package demo;

import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** An ordinary Spring application, which knows nothing of Muster. */
@SpringBootApplication
@RestController
public class Greeter {
  private final DiscoveryClient discovery;

  Greeter(DiscoveryClient discovery) {
    this.discovery = discovery;
  }

  @GetMapping("/peers")
  List<String> peers() {
    return discovery.getInstances("greeter").stream().map(one -> one.getUri().toString()).toList();
  }

  public static void main(String[] args) {
    SpringApplication.run(Greeter.class, args);
  }
}
