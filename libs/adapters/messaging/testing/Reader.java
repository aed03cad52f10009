import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * Kafka's own consumers with their defaults: Reader.java BROKERS TOPIC. Each line of the input, `GROUP CLIENT PROTOCOL`,
 * starts one. The protocol is classic, consumer or share. A client named `hangs` hangs at a record `hang`.
 */
public class Reader {
  public static void main(String[] args) {
    for (var lines = new java.util.Scanner(System.in); lines.hasNextLine(); ) {
      var words = lines.nextLine().split(" ");
      var settings = new java.util.HashMap<String, Object>(
          Map.of("bootstrap.servers", args[0], "group.id", words[0], "client.id", words[1]));
      new Thread(() -> read(settings, args[1], words[2])).start();
    }
  }

  static void read(Map<String, Object> settings, String topic, String protocol) {
    var text = new StringDeserializer();
    if (protocol.equals("share")) {
      var consumer = new KafkaShareConsumer<>(settings, text, text);
      for (consumer.subscribe(List.of(topic)); ; ) consumer.poll(Duration.ofSeconds(1));
    }
    settings.put("group.protocol", protocol);
    var consumer = new KafkaConsumer<>(settings, text, text);
    for (consumer.subscribe(List.of(topic)); ; )
      for (var record : consumer.poll(Duration.ofSeconds(1)))
        while (record.value().equals("hang") && settings.get("client.id").equals("hangs"))
          java.util.concurrent.locks.LockSupport.park();
  }
}
