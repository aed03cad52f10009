import { redisAddress } from './redis-address.js';

test('a URL without Sentinels is one server', () => {
  expect(redisAddress('redis://:pw@10.0.0.9:6380/2')).toEqual({
    url: 'redis://:pw@10.0.0.9:6380/2',
    options: {},
    place: '10.0.0.9:6380',
  });
});

test('Sentinels are read from the URL, in the spelling of ioredis, and no password is shown', () => {
  const { url, options, place } = redisAddress(
    'rediss://ada:pw@any/2?sentinels=a:1,%20[fd00::2]:7,b&name=main&sentinelPassword=s%26cret&family=6',
  );
  expect(url).toBe('rediss://ada:pw@any/2?family=6');
  expect(options).toMatchObject({
    sentinels: [
      { host: 'a', port: 1 },
      { host: 'fd00::2', port: 7 },
      { host: 'b', port: 26_379 },
    ],
    name: 'main',
    sentinelPassword: 's&cret',
    enableTLSForSentinelMode: true,
  });
  expect(place).toBe('main, as Sentinel names it at a:1, fd00::2:7, b:26379');
});

test.each(['a:0', 'a:65536', 'a b', 'redis://a', ','])('%s is no address of a Sentinel, and that is said', (text) => {
  expect(() => redisAddress(`redis://any?sentinels=${encodeURIComponent(text)}`)).toThrow('give host:port');
});
