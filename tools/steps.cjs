/** The steps that `run.cjs` takes before a program starts: one at a time in a checkout, with progress on stderr. */
'use strict';

var childProcess = require('child_process');
var fs = require('fs');
var path = require('path');

var root = path.resolve(__dirname, '..');
var lockFile = path.join(root, '.nx', 'prepare.lock');
var SILENCE_MS = 2000;
var LOCK_WAIT_MS_MAX = 15 * 60 * 1000;
var OUTPUT_BYTES_MAX = 1024 * 1024;

function say(text) {
  process.stderr.write('muster: ' + text + '\n');
}

function fail(text, code) {
  say(text);
  process.exit(code || 1);
}

function seconds(sinceMs) {
  return ((Date.now() - sinceMs) / 1000).toFixed(1) + ' s';
}

/**
 * Runs a step, showing progress after two seconds and output only on failure. A failure exits the program, unless
 * `failed` is given: it receives the reason and the output.
 */
function step(label, command, args, done, failed) {
  var startedMs = Date.now();
  var chunks = [];
  var bytes = 0;
  var isShown = false;
  var child = childProcess.spawn(command, args, {
    cwd: root,
    stdio: ['ignore', 'pipe', 'pipe'],
    shell: process.platform === 'win32'
  });
  function keep(chunk) {
    if (bytes < OUTPUT_BYTES_MAX) chunks.push(chunk);
    bytes += chunk.length;
  }
  function show() {
    if (process.stderr.isTTY) process.stderr.write('\r\u001b[Kmuster: ' + label + ' (' + seconds(startedMs) + ')');
    else if (!isShown) say(label + ' …');
    isShown = true;
  }
  var timer = setInterval(function () {
    if (Date.now() - startedMs >= SILENCE_MS) show();
  }, 500);
  child.stdout.on('data', keep);
  child.stderr.on('data', keep);
  child.on('error', function (error) {
    clearInterval(timer);
    fail(label + ' failed: cannot run ' + command + ': ' + error.message);
  });
  child.on('close', function (code, signal) {
    clearInterval(timer);
    if (isShown && process.stderr.isTTY) process.stderr.write('\r\u001b[K');
    if (code !== 0 && failed !== undefined) {
      return failed(signal || 'exit code ' + code, Buffer.concat(chunks).toString('utf8'));
    }
    if (code !== 0) {
      process.stderr.write(Buffer.concat(chunks));
      fail(label + ' failed (' + (signal || 'exit code ' + code) + '); what it said is above.', code || 1);
    }
    if (isShown) say(label + ': done in ' + seconds(startedMs));
    done();
  });
}

function isAlive(pid) {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return error.code === 'EPERM';
  }
}

/** Only one process may install or compile in a checkout. The lock of a dead process is taken over. */
function withLock(work) {
  var startedMs = Date.now();
  var isWaitingShown = false;
  fs.mkdirSync(path.dirname(lockFile), { recursive: true });
  function unlock() {
    try {
      if (Number(fs.readFileSync(lockFile, 'utf8')) === process.pid) fs.unlinkSync(lockFile);
    } catch (error) {
      if (error.code !== 'ENOENT') throw error;
    }
  }
  function attempt() {
    try {
      fs.writeFileSync(lockFile, String(process.pid), { flag: 'wx' });
    } catch (error) {
      if (error.code !== 'EEXIST') throw error;
      var owner = 0;
      try {
        owner = Number(fs.readFileSync(lockFile, 'utf8'));
      } catch (gone) {
        owner = 0;
      }
      if (owner > 0 && !isAlive(owner)) fs.rmSync(lockFile, { force: true });
      if (Date.now() - startedMs > LOCK_WAIT_MS_MAX)
        fail('process ' + owner + ' has been installing or compiling for too long; stop it, or remove ' + lockFile);
      if (!isWaitingShown && Date.now() - startedMs > SILENCE_MS) {
        isWaitingShown = true;
        say('process ' + owner + ' is installing or compiling in this folder; waiting for it …');
      }
      setTimeout(attempt, 100);
      return;
    }
    process.once('exit', unlock);
    work(unlock);
  }
  attempt();
}

module.exports = { say: say, fail: fail, step: step, withLock: withLock };
