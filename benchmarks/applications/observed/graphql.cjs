// An Apollo server whose one query returns 100 products with five fields each. One of those has a resolver.
const { ApolloServer } = require('@apollo/server');
const { expressMiddleware } = require('@as-integrations/express5');
const express = require('express');

const products = Array.from({ length: 100 }, (_, id) => ({ id, name: `Tea ${id}`, cents: 100 + id, stock: 7 }));
const server = new ApolloServer({
  typeDefs:
    'type Query { products: [Product] } type Product { id: ID name: String cents: Int stock: Int price: Float }',
  resolvers: { Query: { products: async () => products }, Product: { price: ({ cents }) => cents / 100 } },
});

void server.start().then(() => {
  express().use('/graphql', express.json(), expressMiddleware(server)).listen(process.env.PORT, '127.0.0.1');
});
