import { findDeclaredJob, findManualJob, nameJobAfterFile } from './job-names.js';

const IN_POD = { KUBERNETES_SERVICE_HOST: '10.96.0.1' };

test.each([
  ['send-invoices-29984580-x7k2p', IN_POD, { job: 'send-invoices', evidence: 'scheduled' }],
  ['shards-30000000-12', IN_POD, { job: 'shards', evidence: 'scheduled' }],
  ['nightly-29984580-x7k2p', { ...IN_POD, MUSTER_JOB: 'tax' }, { job: 'tax', evidence: 'scheduled' }],
  ['laptop', { MUSTER_JOB: 'close books/EU' }, { job: 'close-books-EU', evidence: 'declared' }],
  ['billing-56789456-x7k2p', IN_POD, undefined],
  ['billing-x7k2p', IN_POD, undefined],
  ['shards-20270105-0', IN_POD, undefined],
  ['user-manual-56789456-x7k2p', IN_POD, undefined],
  ['billing-0', IN_POD, undefined],
  ['nightly-29984580-x7k2p', {}, undefined],
  ['nightly-29984580-x7k2p', { ...IN_POD, MUSTER_JOIN: 'start' }, undefined],
])('on the host %s with the environment %j, the declared job is %j', (hostName, env, job) => {
  expect(findDeclaredJob(env, hostName)).toEqual(job);
});

test.each([
  ['send-invoices-manual-x7k2p', IN_POD, 'send-invoices'],
  ['send-invoices-manual-abc-x7k2p', IN_POD, 'send-invoices'],
  ['send-invoices-x7k2p', IN_POD, undefined],
  ['send-invoices-manual-x7k2p', {}, undefined],
])('a job on the host %s with the environment %j was started by hand from %s', (hostName, env, job) => {
  expect(findManualJob(env, hostName)).toBe(job);
});

test.each([
  ['dist/invoices.js', 'invoices'],
  ['dist/invoices/main.js', 'invoices'],
  ['dist/main.js', 'main'],
  ['index.mjs', 'index'],
  ['C:\\app\\send mails.js', 'send-mails'],
])('a job with the main file %s is named %s', (file, name) => {
  expect(nameJobAfterFile(file)).toBe(name);
});
