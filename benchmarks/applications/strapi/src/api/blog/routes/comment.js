module.exports = require('@strapi/strapi').factories.createCoreRouter('api::blog.comment');
