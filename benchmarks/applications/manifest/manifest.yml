name: Tickets

settings:
  rateLimits:
    - name: minute
      limit: ${REQUESTS_PER_MINUTE}
      ttl: 60000

entities:
  Customer:
    authenticable: true
    properties: [name]
    policies:
      signup: [{ access: public }]

  Concert:
    properties: [title, { name: cents, type: number }]
    policies:
      read: [{ access: public }]
      create: [{ access: restricted, allow: Customer }]

  Booking:
    properties: [{ name: seats, type: number }, { name: isRefunded, type: boolean }, { name: receipt, type: file }]
    belongsTo: [Concert]
    hooks:
      afterCreate: [{ url: '${API_URL}' }]
    policies:
      read: [{ access: restricted, allow: Customer }]
      create: [{ access: restricted, allow: Customer }]

  Review:
    properties: [{ name: text, type: text }, { name: stars, type: number }]
    policies:
      read: [{ access: public }]
      create: [{ access: restricted, allow: Customer }]

  Subscriber:
    properties: [{ name: address, type: email }]
    policies:
      create: [{ access: public }]

endpoints:
  refund:
    path: /bookings/:id/refund
    method: POST
    handler: refund
    policies: [{ access: restricted, allow: Customer }]
