// What `strapi start` does, without its command line.
void require('@strapi/strapi').createStrapi().start();
