module.exports = async (request, response, manifest) => {
  response.json(await manifest.from('bookings').patch(request.params.id, { isRefunded: true }));
};
