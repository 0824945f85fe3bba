exports.one = 1
exports.two = 2
exports['th'.concat('ree')] = 3
