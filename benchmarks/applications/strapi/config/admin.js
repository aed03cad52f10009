const secret = process.env.JWT_SECRET;

module.exports = {
  serveAdminPanel: false,
  ai: { enabled: false },
  auth: { secret },
  apiToken: { salt: secret },
  transfer: { token: { salt: secret } },
  secrets: { encryptionKey: secret },
};
