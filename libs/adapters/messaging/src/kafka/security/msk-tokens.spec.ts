import { mskTokens } from './msk-tokens.js';

test('every log-in gets a new token, under one name of the session', async () => {
  let made = 0;
  const token = mskTokens('eu-west-1', {
    generateAuthToken: ({ region }) => Promise.resolve({ token: `${region} ${++made}` }),
  });
  expect([await token(), await token()]).toEqual(['eu-west-1 1', 'eu-west-1 2']);
  expect(process.env['AWS_ROLE_SESSION_NAME']).toMatch(/./);
});

test('missing credentials and a missing signer are named', async () => {
  const token = mskTokens('eu-west-1', { generateAuthToken: () => Promise.reject(new Error('no credentials')) });
  await expect(token()).rejects.toThrow('no token for Amazon MSK in eu-west-1: no credentials');
  expect(() => mskTokens('eu-west-1')).toThrow('needs the package aws-msk-iam-sasl-signer-js');
});
