/** Formats the name of a route for use inside a sentence, such as "the handler for queue mails". */
export const formatWork = (route: string): string =>
  route.replace(/^handler of /, 'the handler for ').replace(/^job /, 'the job ');
