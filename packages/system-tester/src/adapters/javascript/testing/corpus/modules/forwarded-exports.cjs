module.exports = require('./assigned-exports.cjs')
