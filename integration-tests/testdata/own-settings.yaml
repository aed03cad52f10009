node:
  tags:
    origin: from-the-file
