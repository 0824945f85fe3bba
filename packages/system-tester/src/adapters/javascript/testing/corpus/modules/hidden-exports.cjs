const api = { hidden: 1 }
module.exports = api
