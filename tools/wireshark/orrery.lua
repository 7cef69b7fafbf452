-- orrery.lua - a Wireshark dissector for the protocols that Orrery's simulated hosts speak.
--
--   Filter             Carried by               Specified in
--   orrery.migration   TCP 6600                 cluster/migration/migration_wire.h
--   orrery.volume      TCP 5445, 5446, 5447     cluster/volumes/csv_wire.h
--   orrery.cluster     UDP 3343, 3300, 445      cluster/members/members_wire.h
--   orrery.pool        UDP 5446                 cluster/pool/ceph_hosts.c
--   orrery.replica     HTTP on TCP 80           cluster/replica/wire/replica_wire.h
--
-- Copy this file into Wireshark's folder for Lua plugins, or pass -X lua_script:orrery.lua. It
-- holds all protocols, in spite of its length, so that there is only one file to copy.
--
--  D1. Traffic is claimed for its content, never for its port alone. Other traffic goes to the
--      dissector that had the port before.
--  D2. No byte is read before the capture is known to have it.
--  D3. Bytes of a connection that begin no message are skipped up to the next message.
--  D4. What is learnt from the order of frames is learnt in the first pass, and only shown later.
--  D5. The file runs in Lua 5.2 (Wireshark 4.0) and in Lua 5.4 (Wireshark 4.4). The latter refuses
--      a float as a length, so number_at returns integers, and results of / and ^ are only compared
--      or rounded.
--
-- The pages of a round come from the target's confirmations, which a snap length of 160 bytes
-- keeps. Without -2, tshark also lists the subtotals of several streams. `orrery.uncounted` marks
-- the end of a migration whose listed rounds lack pages, and a round that began before the capture
-- is not listed. Rounds that flow into each other without a message, as under the policy `qemu`,
-- are listed as one, from `round.first` to `round`. If a snap length cuts off a round's number, the
-- count goes on from the last number, with `round.inferred`; after joined rounds it is then lower
-- than the report's.
--
-- tests/scripts/dissector.sh compares the tables in capitals with the C sources.

-- An installed copy may have been loaded before the one on the command line.
local is_found, earlier_copy = pcall(Dissector.get, "orrery.migration")
if is_found and earlier_copy then
    return
end

local PORTS = {
    MIGRATION_PORT = 6600, CSV_PORT = 5445, POOL_PORT = 5446, REPOSITORY_PORT = 5447,
    MEMBERS_PORT = 3343, MONITORS_PORT = 3300, MEMBERS_SHARE_PORT = 445, REPLICA_PORT = 80,
}
local VERSIONS = { MIGRATION = 9, CSV_WIRE = 1, MEMBERS_WIRE = 1, REPLICA = 3 }
local PAGE_BYTES = 4096

---- What all protocols share --------------------------------------------------------------------

local orrery = Proto("orrery", "Orrery")
local fields = {} ---@type table<string, ProtoField> By filter name, without "orrery.".
local experts = {
    malformed = ProtoExpert.new("orrery.malformed", "Malformed message",
        expert.group.MALFORMED, expert.severity.ERROR),
    unknown = ProtoExpert.new("orrery.unknown", "Unknown version or type of message",
        expert.group.UNDECODED, expert.severity.WARN),
    skipped = ProtoExpert.new("orrery.skipped", "Rest of a message that begins elsewhere",
        expert.group.UNDECODED, expert.severity.NOTE),
    uncounted = ProtoExpert.new("orrery.uncounted", "The rounds in this capture lack pages",
        expert.group.SEQUENCE, expert.severity.WARN),
}

---Declares fields. Each row has a name, a constructor of ProtoField, a label, and perhaps the
---names of the values.
---@param prefix string
---@param rows { [1]: string, [2]: string, [3]: string, [4]: table<integer, string>? }[]
local function declare(prefix, rows)
    for _, row in ipairs(rows) do
        local name, kind, label = prefix .. "." .. row[1], row[2], row[3]
        if row[4] then
            fields[name] = ProtoField[kind]("orrery." .. name, label, base.DEC, row[4])
        else
            fields[name] = ProtoField[kind]("orrery." .. name, label)
        end
    end
end

---Reads a big-endian number, which is exact below 2^53. Returns nil if the bytes are not there.
---The sum is a float, because an integer would wrap around to a negative number and pass all limits.
---The result is an integer below 2^63 (D5).
---@param bytes string
---@param at integer The offset, from 0.
---@param size integer
---@return number?
local function number_at(bytes, at, size)
    if at + size > #bytes then
        return nil
    end
    local value = 0.0
    for i = at + 1, at + size do
        value = value * 256 + bytes:byte(i)
    end
    return math.floor(value)
end

---@param tvb Tvb
---@return string bytes The captured bytes.
local function bytes_of(tvb)
    return tvb:len() > 0 and tvb:raw(0, tvb:len()) or ""
end

---Returns a function that computes a reflected CRC of 32 bits, as a signed number.
---@param polynomial integer
---@return fun(bytes: string): integer
local function crc_function(polynomial)
    local steps = {}
    for byte = 0, 255 do
        local crc = byte
        for _ = 1, 8 do
            crc = bit.bxor(bit.rshift(crc, 1), bit.band(crc, 1) * polynomial)
        end
        steps[byte] = crc
    end
    return function(bytes)
        local crc = bit.bnot(0)
        for i = 1, #bytes do
            crc = bit.bxor(steps[bit.band(bit.bxor(crc, bytes:byte(i)), 255)], bit.rshift(crc, 8))
        end
        return bit.bnot(crc)
    end
end
local crc32, crc32c = crc_function(0xedb88320), crc_function(0x82f63b78)

---Returns whether the last four bytes are the CRC of the others.
---@param crc fun(bytes: string): integer
---@param bytes string
---@return boolean
local function ends_with_crc(crc, bytes)
    return #bytes >= 4 and crc(bytes:sub(1, -5)) % 2 ^ 32 == number_at(bytes, #bytes - 4, 4)
end

---Adds consecutive fields of one message to the tree. It leaves out what was not captured (D2).
---@class Reader
---@field tvb Tvb
---@field bytes string The captured bytes of `tvb`.
---@field tree TreeItem
---@field prefix string The protocol's part of the fields' names.
---@field at integer The offset of the next field.
---@field stop integer The end of the message, or of its captured part.
local Reader = {}
Reader.__index = Reader

---Adds a protocol's item for the `length` bytes from `at`, and returns a reader for them.
---@param proto Proto
---@param tvb Tvb
---@param bytes string
---@param tree TreeItem
---@param at integer
---@param length integer
---@return Reader
function Reader.new(proto, tvb, bytes, tree, at, length)
    local stop = math.min(at + length, #bytes)
    local item = at < stop and tree:add(proto, tvb(at, stop - at)) or tree:add(proto)
    item:add(orrery):set_hidden() -- The filter "orrery" matches all protocols.
    local prefix = proto.name:lower():sub(#"orrery." + 1) .. "."
    local reader = { tvb = tvb, bytes = bytes, tree = item, prefix = prefix, at = at, stop = stop }
    return setmetatable(reader, Reader)
end

---Returns the number in the next bytes without passing them.
---@param size integer
---@return number?
function Reader:peek(size)
    return self.at + size <= self.stop and number_at(self.bytes, self.at, size) or nil
end

---Adds the next field, and returns its value if it has at most 8 bytes.
---@param name string
---@param size integer
---@param value any? What to show instead of the bytes' own value.
---@return number?
function Reader:take(name, size, value)
    local number = size <= 8 and self:peek(size) or nil
    if size > 0 and self.at + size <= self.stop then
        local field, range = fields[self.prefix .. name], self.tvb(self.at, size)
        if value == nil then
            self.tree:add(field, range)
        else
            self.tree:add(field, range, value)
        end
    end
    self.at = self.at + size
    return number
end

---Adds the next field as text, which ends at a zero byte, and returns its printable form.
---@param name string
---@param size integer
---@return string
function Reader:text(name, size)
    local text = self.bytes:sub(self.at + 1, math.min(self.at + size, self.stop)):match("^[^\0]*")
    self:take(name, size)
    return (text:gsub("[^ -~]", "?"))
end

---Adds up to `size` bytes as data, by default all that are left.
---@param size integer?
function Reader:data(size)
    local captured = math.max(self.stop - self.at, 0)
    self:take("data", math.min(size or captured, captured))
end

---Adds a value that is computed, and stands in no bytes.
---@param name string
---@param value any
function Reader:derive(name, value)
    self.tree:add(fields[self.prefix .. name], value):set_generated()
end

---Marks the message as malformed.
---@param why string
function Reader:malformed(why)
    self.tree:add_proto_expert_info(experts.malformed, why)
end

---Names the message in the columns of the packet list, after earlier messages of the frame.
---@param pinfo Pinfo
---@param protocol string
---@param summary string
local function announce(pinfo, protocol, summary)
    pinfo.cols.protocol = protocol
    if pinfo.private.orrery_announced then
        pinfo.cols.info:append(", " .. summary)
    else
        pinfo.cols.info:clear_fence()
        pinfo.cols.info = summary
    end
    pinfo.private.orrery_announced = "yes"
end

---@class Connection
---@field since integer The first frame that was recognised.
---@field carries ("memory"|"disks"|"post-copy")? What the pages of a migration's connection are.
---@field is_stream boolean? Whether it is one of a migration's several streams.
---@field round integer? The round that the next ROUND_OK confirms.
---@field is_named boolean? Whether a message has named that round.
---@field ended integer? The last round that was confirmed, or 0 after RESERVED.
---@field confirmed number? The argument of the last ROUND_OK.

---@class Round
---@field number integer
---@field first integer The first of the rounds whose pages it includes.
---@field pages number
---@field is_partial boolean? Whether it began before the capture.
---@field is_inferred boolean? Whether no captured message has its number.
---@field last_note Note The note of the last ROUND_OK that has added to it.

---What the first pass has learnt about a message of a migration (D4).
---@class Note
---@field carries string?
---@field round Round?
---@field uncounted number? For PREPARE: the pages that no listed round includes.

local connections = {} ---@type table<string, Connection> By the addresses of both ends.
local rounds = {} ---@type table<string, table<integer, Round>> By migration id and number.
local notes = {} ---@type table<string, Note> By frame and header.
local clusters = {} ---@type table<number, integer> The first frame of each cluster id.

function orrery.init()
    connections, rounds, notes, clusters = {}, {}, {}, {}
end

---Puts a protocol on ports, or on a media type. Where `dissect` declines, the former dissector is
---called (D1).
---@param proto Proto
---@param table_name "tcp.port"|"udp.port"|"media_type"
---@param keys (integer|string)[]
---@param dissect fun(tvb: Tvb, pinfo: Pinfo, tree: TreeItem): boolean
local function register(proto, table_name, keys, dissect)
    local FOREIGN_MESSAGE_BYTES_MAX = 2 ^ 20
    local dissectors, former = DissectorTable.get(table_name), {}
    function proto.dissector(tvb, pinfo, tree)
        if dissect(tvb, pinfo, tree) then
            return tvb:len()
        end

        -- In Wireshark 4.0, a dissector that reads beyond the snap length jumps out of Lua without
        -- clearing its stack, and all Lua fails after some dozen such frames. So it gets no cut frames.
        local other = former[#keys == 1 and keys[1] or pinfo.match_uint]
        if not other or tvb:len() < tvb:reported_len() then
            return 0
        end

        -- Each call of a dissector uses up one level of the permission to reassemble.
        if pinfo.can_desegment > 0 then
            pinfo.can_desegment = pinfo.can_desegment + 1
        end

        -- The other dissector reports its own errors. If the bytes are the middle of one of
        -- Orrery's messages, it may read a huge length, and would then hold back all that follows.
        local is_done, used = pcall(other.call, other, tvb, pinfo, tree)
        if pinfo.desegment_len > FOREIGN_MESSAGE_BYTES_MAX and
            pinfo.desegment_len ~= DESEGMENT_ONE_MORE_SEGMENT then
            pinfo.desegment_len = 0
        end
        return is_done and used or tvb:len()
    end
    for _, key in ipairs(keys) do
        former[key] = dissectors:get_dissector(key)
        dissectors:add(key, proto)
    end
end

---- Messages on TCP -----------------------------------------------------------------------------

---How a protocol divides a TCP stream into messages. Offsets count from 0.
---@class Framing
---@field proto Proto
---@field column string
---@field start string A pattern that matches at the beginning of each message.
---@field may_start fun(tail: string): boolean Whether bytes that end a segment could be a beginning.
---@field measure fun(bytes: string, at: integer): integer?, boolean? Returns the length of the
---message and whether it is certainly Orrery's; 0 if more bytes are needed; nil if there is none.
---@field show fun(reader: Reader, pinfo: Pinfo, connection: Connection): string Returns a summary.

---Returns the offset and length of the next message from `at` on, or nothing.
---@param framing Framing
---@param bytes string
---@param at integer
---@param must_be_certain boolean
---@return integer?, integer?
local function find_message(framing, bytes, at, must_be_certain)
    local found = bytes:find(framing.start, at + 1)
    while found do
        local length, is_certain = framing.measure(bytes, found - 1)
        if length and (is_certain or (found - 1 == at and not must_be_certain)) then
            return found - 1, length
        end
        found = bytes:find(framing.start, found + 1)
    end
    if not must_be_certain and #bytes - at < 8 and framing.may_start(bytes:sub(at + 1)) then
        return at, 0
    end
end

---Returns the frame's connection if it is Orrery's, as this frame or an earlier one has shown.
---@param framing Framing
---@param bytes string
---@param pinfo Pinfo
---@return Connection?
local function recognise(framing, bytes, pinfo)
    local from = tostring(pinfo.src) .. " " .. pinfo.src_port
    local to = tostring(pinfo.dst) .. " " .. pinfo.dst_port
    local key = from < to and from .. " " .. to or to .. " " .. from
    if not connections[key] and not pinfo.visited and find_message(framing, bytes, 0, true) then
        connections[key] = { since = pinfo.number }
    end
    return connections[key]
end

---Returns the dissector of a protocol on TCP.
---@param framing Framing
---@return fun(tvb: Tvb, pinfo: Pinfo, tree: TreeItem): boolean
local function stream_dissector(framing)
    return function(tvb, pinfo, tree)
        local bytes = bytes_of(tvb)
        local connection = recognise(framing, bytes, pinfo)
        if not connection then
            return false
        end
        local can_wait = pinfo.can_desegment > 0 and #bytes == tvb:reported_len()

        local at = 0
        while at < #bytes do
            local start, length = nil, nil
            if pinfo.number >= connection.since then
                start, length = find_message(framing, bytes, at, false)
            end
            if length == 0 and not can_wait then
                start = nil
            end

            if start ~= at then -- D3
                local rest = Reader.new(framing.proto, tvb, bytes, tree, at, (start or #bytes) - at)
                rest:data()
                rest.tree:add_proto_expert_info(experts.skipped)
                announce(pinfo, framing.column, "Continuation")
                at = rest.stop
            elseif can_wait and (length == 0 or at + length > #bytes) then
                pinfo.desegment_offset = at
                pinfo.desegment_len =
                    length == 0 and DESEGMENT_ONE_MORE_SEGMENT or at + length - #bytes
                break
            else
                local reader = Reader.new(framing.proto, tvb, bytes, tree, at, length)
                local summary = framing.show(reader, pinfo, connection)
                reader.tree:append_text(", " .. summary)
                announce(pinfo, framing.column, summary)
                at = at + length
            end
        end
        return true
    end
end

---- Migration -----------------------------------------------------------------------------------

local MIGRATION_TYPES = {
    "CONFIGURE", "RESERVED", "REFUSED", "PAGES", "ROUND_END", "ROUND_OK", "STATE", "PREPARE",
    "READY", "GO", "DONE", "FORGET", "CANCEL", "DISCARDED", "DISCARD", "QUERY", "PACKED", "SAVED",
    "DISKS", "CONFIRM", "JOIN", "PASS", "POST_COPY", "MISSING", "FETCH", "REQUEST", "AWAIT", "STATUS",
}
local MIGRATION_MAGIC, MIGRATION_HEADER_BYTES = "OLM1", 32
local MIGRATION_BATCH_PAGES, MIGRATION_CONTENT_BYTES_MAX = 64, 64 * 2 ^ 20

local migration = Proto("orrery.migration", "Orrery Migration")
declare("migration", {
    { "magic", "string", "Magic" },
    { "version", "uint16", "Version" },
    { "type", "uint16", "Type", MIGRATION_TYPES },
    { "id", "uint64", "Migration id" },
    { "argument", "uint64", "Argument" },
    { "length", "uint32", "Length of the content" },
    { "crc", "bytes", "CRC32C" },
    { "request", "uint64", "Request" },
    { "vm", "string", "VM" },
    { "source", "string", "Source node" },
    { "reason", "string", "Reason" },
    { "stream", "uint32", "Stream" },
    { "carries", "string", "The connection carries" },
    { "pages", "uint32", "Pages" },
    { "zero_pages", "uint32", "Pages of zeros" },
    { "compressed_pages", "uint32", "Compressed pages" },
    { "page", "uint64", "Page" },
    { "data", "bytes", "Data" },
    { "round", "uint32", "Round" },
    { "round.first", "uint32", "First round that is included" },
    { "round.pages", "uint64", "Pages of the round" },
    { "round.inferred", "bool", "The round's number is inferred" },
})

---@param value number
---@return UInt64
local function uint64(value)
    return UInt64.new(math.floor(value % 2 ^ 32), math.floor(value / 2 ^ 32))
end

---@param bytes string
---@param at integer
---@return integer?, boolean?
local function measure_migration(bytes, at)
    if at + MIGRATION_HEADER_BYTES > #bytes then
        return 0
    end
    local length = number_at(bytes, at + 24, 4)
    if length > MIGRATION_CONTENT_BYTES_MAX then
        return nil
    end
    local version, name = number_at(bytes, at + 4, 2), MIGRATION_TYPES[number_at(bytes, at + 6, 2)]
    return MIGRATION_HEADER_BYTES + length, name ~= nil and version >= 1 and version < 256
end

---Adds the pages that a ROUND_OK confirms to their round. The target counts pages for each
---connection, so the rounds can be had even where the pages themselves were not captured.
---@param connection Connection
---@param known table<integer, Round>
---@param confirmed number
---@param note Note
local function confirm_round(connection, known, confirmed, note)
    local before, number = connection.confirmed, connection.round
    if before and confirmed < before then
        return
    end
    connection.confirmed = confirmed
    if not number then
        return
    end

    -- A snap length usually cuts off the ROUND_END that follows pages, but not an idle one.
    local has_pages = confirmed ~= before
    local is_named = connection.is_named
    local is_inferred = not is_named and not connection.is_stream
    if is_inferred then
        number = number + 1
    end
    connection.round, connection.is_named = number, false
    if number == 0 or (not has_pages and (known[number] or (connection.is_stream and not is_named))) then
        return
    end

    -- Under a continuous policy, rounds pass without a ROUND_END.
    local first = connection.is_stream and number or math.min((connection.ended or 0) + 1, number)
    local round = known[number] or
        { number = number, first = first, pages = 0, is_inferred = is_inferred }
    round.is_partial = round.is_partial or not before or not (connection.ended or connection.is_stream)
    round.pages = round.pages + confirmed - (before or confirmed)
    round.last_note, note.round, known[number], connection.ended = note, round, round, number
end

---Follows a migration through one message, in the first pass (D4).
---@param connection Connection
---@param id string
---@param name string
---@param argument number
---@return Note
local function follow_migration(connection, id, name, argument)
    local note = {} ---@type Note
    rounds[id] = rounds[id] or {}
    if name == "CONFIGURE" or name == "JOIN" then
        connection.carries, connection.is_stream = "memory", name == "JOIN"
        connection.round, connection.ended, connection.confirmed = nil, nil, nil
    elseif name == "DISKS" then
        connection.carries = "disks"
    elseif name == "FETCH" or name == "REQUEST" then
        connection.carries = "post-copy"
    elseif (connection.carries or "memory") ~= "memory" then
        return { carries = connection.carries }
    elseif name == "RESERVED" then
        connection.round, connection.ended, connection.confirmed = 0, 0, 0
    elseif name == "PASS" then
        connection.carries, connection.is_stream, connection.round = "memory", true, argument
    elseif name == "STATE" and connection.is_stream and (connection.round or 0) > 0 then
        -- STATE has a pass of its own, and shows that the pass before was the last round.
        connection.round, connection.is_named = connection.round - 1, true
    elseif name == "ROUND_END" and not connection.is_stream then
        connection.round, connection.is_named = argument, true
    elseif name == "ROUND_OK" then
        confirm_round(connection, rounds[id], argument, note)
    elseif name == "PREPARE" then
        note.uncounted = argument
        for _, round in pairs(rounds[id]) do
            note.uncounted = note.uncounted - (round.is_partial and 0 or round.pages)
        end
    end
    note.carries = connection.carries
    return note
end

---Shows the content of PAGES or PACKED, and returns a summary.
---@param reader Reader
---@param is_packed boolean
---@param count number
---@param length integer
---@return string
local function show_pages(reader, is_packed, count, length)
    if count < 1 or count > MIGRATION_BATCH_PAGES or length < 8 * count then
        reader:malformed("The number of pages is impossible")
        return ""
    end
    reader:derive("pages", count)

    local zeros, compressed, expected = 0, 0, 8 * count
    for _ = 1, count do
        if reader.at + 8 > reader.stop then
            return string.format(" (%d)", count)
        end
        local low = number_at(reader.bytes, reader.at + 6, 2)
        local size = is_packed and low or (1 - low % 2) * PAGE_BYTES
        reader:take("page", 8, reader.tvb(reader.at, 8):uint64():rshift(is_packed and 16 or 1))
        expected = expected + size
        if size == 0 then
            zeros = zeros + 1
        elseif size < PAGE_BYTES then
            compressed = compressed + 1
        end
    end

    reader:derive("zero_pages", zeros)
    reader:derive("compressed_pages", compressed)
    if expected ~= length then
        reader:malformed("The length does not match the list of pages")
    end
    return string.format(" (%d, %d of zeros)", count, zeros)
end

---Shows what the first pass has noted about a message, and returns a summary.
---@param reader Reader
---@param note Note
---@return string
local function show_note(reader, note)
    if note.carries then
        reader:derive("carries", note.carries)
    end
    if (note.uncounted or 0) > 0 then
        reader.tree:add_proto_expert_info(experts.uncounted,
            string.format("The rounds in this capture lack %.0f pages", note.uncounted))
    end
    local round = note.round
    if not round or round.is_partial or round.last_note ~= note then
        return ""
    end
    reader:derive("round", round.number)
    reader:derive("round.first", round.first)
    reader:derive("round.pages", uint64(round.pages))
    reader:derive("round.inferred", round.is_inferred)
    local numbers = string.format("round %d", round.number)
    if round.first < round.number then
        numbers = string.format("rounds %d to %d", round.first, round.number)
    end
    return string.format(" (%s: %.0f pages)", numbers, round.pages)
end

---@param reader Reader
---@param pinfo Pinfo
---@param connection Connection
---@return string
local function show_migration(reader, pinfo, connection)
    local header = reader.bytes:sub(reader.at + 1, reader.at + MIGRATION_HEADER_BYTES)
    reader:take("magic", 4)
    local version, name = reader:take("version", 2), MIGRATION_TYPES[reader:take("type", 2)]
    reader:take("id", 8)
    reader:take("argument", 8)
    local length = reader:take("length", 4)
    reader:take("crc", 4)
    if not name or version < 1 or version > VERSIONS.MIGRATION then
        reader.tree:add_proto_expert_info(experts.unknown)
        reader:data()
        return "Unknown"
    end

    -- Only messages without content are checked: a CRC of all pages would take too long in Lua.
    if length == 0 and crc32c(header:sub(1, 28) .. "\0\0\0\0") % 2 ^ 32 ~= number_at(header, 28, 4) then
        reader:malformed("The CRC is wrong")
        return name
    end

    -- No count reaches the upper bytes of the argument, where PREPARE has a flag.
    local argument, summary = number_at(header, 18, 6), name
    if name == "PAGES" or name == "PACKED" then
        summary = name .. show_pages(reader, name == "PACKED", argument, length)
    elseif name == "CONFIGURE" then
        reader:take("request", 8)
        summary = name .. " " .. reader:text("vm", 64)
        reader:text("source", 64)
    elseif name == "REFUSED" then
        summary = name .. ": " .. reader:text("reason", length)
    elseif name == "JOIN" then
        reader:derive("stream", number_at(header, 20, 3))
    elseif name == "REQUEST" then
        reader:derive("page", uint64(argument))
    elseif name == "ROUND_END" or name == "PASS" then
        argument = number_at(header, 21, 3)
        summary = string.format("%s %d", name, argument)
    end
    reader:data()

    local key = pinfo.number .. header
    if not pinfo.visited and not notes[key] then
        notes[key] = follow_migration(connection, header:sub(9, 16), name, argument)
    end
    return summary .. show_note(reader, notes[key] or {})
end

register(migration, "tcp.port", { PORTS.MIGRATION_PORT }, stream_dissector({
    proto = migration,
    column = "Orrery migration",
    start = MIGRATION_MAGIC,
    may_start = function(tail) return tail == MIGRATION_MAGIC:sub(1, #tail) end,
    measure = measure_migration,
    show = show_migration,
}))

---- Volumes, pools and backup repositories ------------------------------------------------------

local VOLUME_OPS = {
    [0] = "REPLY", "ATTACH", "OPEN", "GROW", "CLOSE", "PUT", "DELETE", "RENAME", "EXTEND", "FENCE",
    "IO", "FROZEN", "ERASE", "SAVE", "JOIN", "DRIVE_IO", "CHANGES", "CEPH_ATTACH", "CEPH_IO",
}
local VOLUME_ERRORS = {
    [0] = "OK", "TIMED_OUT", "CANCELLED", "CLOSED", "RESET", "REFUSED", "UNREACHABLE", "NO_MEMORY",
    "NO_SPACE", "IN_USE", "NOT_FOUND", "INVALID", "WRONG_STATE", "MISCOMPARE", "MEDIUM", "DENIED",
}
local VOLUME_IOS = {
    [0] = "READ", "WRITE", "FLUSH", "UNMAP", "WRITE_ZEROES", "BLOCK_STATUS", "COMPARE_AND_WRITE",
}
local VOLUME_HEAD_BYTES_MAX, VOLUME_DATA_BYTES_MAX = 3 * 2 ^ 20 + 1024, 8 * 2 ^ 20

---The numbers of 8 bytes in a head, in their order: name, label, the ops that have it, and the
---limit by which a head is told from other bytes.
---@type { [1]: string, [2]: string, [3]: string, limit: number?, names: table<integer, string>? }[]
local VOLUME_NUMBERS = {
    { "error", "Error", "REPLY", limit = 255, names = VOLUME_ERRORS },
    { "flags", "Flags", "REPLY OPEN IO DRIVE_IO CEPH_IO", limit = 255 },
    { "io", "I/O", "IO DRIVE_IO CEPH_IO", limit = 255, names = VOLUME_IOS },
    { "volume", "Volume", "ATTACH JOIN CEPH_ATTACH", limit = 65535 },
    { "epoch", "Epoch", "ATTACH JOIN CEPH_IO" },
    { "member", "Member", "ATTACH JOIN CEPH_ATTACH", limit = 255 },
    { "incarnation", "Incarnation", "ATTACH JOIN CHANGES CEPH_IO" },
    { "serial", "Serial", "ATTACH JOIN FROZEN DRIVE_IO CHANGES CEPH_IO" },
    { "key", "Key", "FENCE" },
    { "handle", "Handle", "OPEN GROW CLOSE", limit = 2 ^ 32 },
    { "inode", "Inode", "REPLY GROW CLOSE", limit = 2 ^ 32 },
    { "bytes", "Bytes", "REPLY GROW PUT EXTEND" },
    { "wanted_bytes", "Wanted bytes", "GROW" },
    { "sector", "First sector", "IO DRIVE_IO CEPH_IO SAVE" },
    { "sectors", "Sectors", "REPLY IO DRIVE_IO CEPH_IO SAVE" },
    { "data_bytes", "Bytes of data", "REPLY IO DRIVE_IO CEPH_IO", limit = VOLUME_DATA_BYTES_MAX },
    { "vms", "VMs", "FROZEN", limit = 65535 },
    { "quiesced", "Quiesced VMs", "FROZEN", limit = 65535 },
}
local VOLUME_PATHS = { OPEN = 1, GROW = 1, PUT = 1, DELETE = 1, ERASE = 1, RENAME = 2 }
local VOLUME_LISTS = { REPLY = true, ATTACH = true, OPEN = true, CHANGES = true }

local volume = Proto("orrery.volume", "Orrery Volume")
declare("volume", {
    { "length", "uint32", "Length of the head" },
    { "op", "uint8", "Operation", VOLUME_OPS },
    { "tag", "uint32", "Tag" },
    { "path", "string", "Path" },
    { "item", "uint64", "Item of the list" },
    { "data", "bytes", "Data" },
})

local numbers_of_op = {} ---@type table<string, table[]> The rows of VOLUME_NUMBERS that an op has.
for _, op in pairs(VOLUME_OPS) do
    numbers_of_op[op] = {}
end
for _, row in ipairs(VOLUME_NUMBERS) do
    declare("volume", { { row[1], row.names and "uint8" or "uint64", row[2], row.names } })
    for op in row[3]:gmatch("%S+") do
        table.insert(numbers_of_op[op], row)
    end
end

---A head has no magic number, so it is certain only if two of its numbers keep to their limits.
---@param bytes string
---@param at integer
---@return integer?, boolean?
local function measure_volume(bytes, at)
    local length, op = number_at(bytes, at, 4), VOLUME_OPS[bytes:byte(at + 5) % 32]
    if length < 5 or length > VOLUME_HEAD_BYTES_MAX then
        return nil
    elseif not op then
        return 4 + length, false
    end
    local rest = length - 5 - 8 * #numbers_of_op[op]
    if rest < 0 or (not VOLUME_PATHS[op] and (VOLUME_LISTS[op] and rest % 8 or rest) ~= 0) then
        return nil
    end

    local data_bytes, limits = 0, 0
    for i, row in ipairs(numbers_of_op[op]) do
        local value = number_at(bytes, at + 1 + 8 * i, 8)
        if not value then
            return 0
        elseif row.limit and value > row.limit then
            return nil
        end
        limits = limits + (row.limit and 1 or 0)
        data_bytes = row[1] == "data_bytes" and value or data_bytes
    end
    return 4 + length + data_bytes, limits >= 2 and not VOLUME_PATHS[op]
end

---@param reader Reader
---@return string
local function show_volume(reader)
    local head_end = reader.at + 4 + reader:take("length", 4)
    local code = reader:peek(1) % 32
    local op, values = VOLUME_OPS[code], {}
    reader:take("op", 1, code)
    local tag = reader:take("tag", 4)
    if not op then
        reader.tree:add_proto_expert_info(experts.unknown)
        return "Unknown"
    end

    local summary = string.format("%s tag %.0f", op, tag or 0)
    for _, row in ipairs(numbers_of_op[op]) do
        values[row[1]] = reader:take(row[1], 8, row.names and reader:peek(8))
        if row.names then
            summary = summary .. " " .. (row.names[values[row[1]]] or "?")
        end
    end
    if values.sector then
        summary = string.format("%s, %.0f sectors at %.0f", summary, values.sectors, values.sector)
    end

    for _ = 1, VOLUME_PATHS[op] or 0 do
        local size = reader:peek(2) or 0
        reader.at = reader.at + 2
        summary = summary .. " " .. reader:text("path", size)
    end
    while VOLUME_LISTS[op] and reader.at + 8 <= math.min(head_end, reader.stop) do
        reader:take("item", 8)
    end
    if head_end <= reader.stop and reader.at ~= head_end then
        reader:malformed("The length of the head does not match its fields")
    end
    reader:data()
    return summary
end

register(volume, "tcp.port", { PORTS.CSV_PORT, PORTS.POOL_PORT, PORTS.REPOSITORY_PORT },
    stream_dissector({
        proto = volume,
        column = "Orrery volume",
        start = "\0" .. string.format("...[%c-%c]", 32 * VERSIONS.CSV_WIRE, 32 * VERSIONS.CSV_WIRE + 31),
        may_start = function(tail) return #tail < 5 and tail:byte(1) == 0 end,
        measure = measure_volume,
        show = show_volume,
    }))

---- Clusters ------------------------------------------------------------------------------------

local CLUSTER_KINDS = { [0] = "HEARTBEAT", "RAFT", "PROPOSAL", "CLOSED" }
local RAFT_TYPES = {
    [0] = "NO_MESSAGE", "PROBE", "PROBE_REPLY", "PRE_VOTE", "PRE_VOTE_REPLY", "VOTE", "VOTE_REPLY",
    "APPEND", "SNAPSHOT", "APPEND_REPLY", "TAKE_OVER",
}
local POOL_BEATS = { "UP", "UNANSWERED", "LEAVING" }
local CLUSTER_HEADER_BYTES, CLUSTER_WITNESS, CLUSTER_LAST_PEER = 20, 16, 64

---The fields of a datagram's parts, in their order: name, constructor, label, names of values.
local CLUSTER_PARTS = {
    HEADER = {
        { "version", "uint8", "Version" },
        { "kind", "uint8", "Kind", CLUSTER_KINDS },
        { "from", "uint8", "From member" },
        { "to", "uint8", "To member" },
        { "id", "uint32", "Cluster id" },
        { "boot", "uint32", "Boot of the sender" },
        { "stamp_ns", "uint64", "Uptime of the sender (ns)" },
    },
    HEARTBEAT = {
        { "hears", "uint8", "Networks on which it hears the receiver (bits)" },
        { "cores", "uint32", "Cores" },
        { "busy_permille", "uint32", "Busy (per mille)" },
        { "pages", "uint64", "Pages of memory" },
        { "pages_free", "uint64", "Free pages" },
        { "time_ns", "uint64", "Cluster time (ns)" },
    },
    LEASE = {
        { "lease.boot", "uint32", "Lease for boot" },
        { "lease.incarnation", "uint64", "Lease for incarnation" },
        { "lease.stamp_ns", "uint64", "Lease from (ns)" },
        { "lease.duration_ns", "uint64", "Lease lasts (ns)" },
        { "lease.commit", "uint64", "Lease needs commit index" },
    },
    RAFT = {
        { "raft.type", "uint8", "Raft message", RAFT_TYPES },
        { "raft.accepted", "uint8", "Accepted (in a reply) or slow (from a leader)" },
        { "raft.urgent", "uint8", "Urgent" },
        { "raft.term", "uint64", "Term" },
        { "raft.log_term", "uint64", "Term of the log position" },
        { "raft.log_index", "uint64", "Index of the log position" },
        { "raft.commit", "uint64", "Commit index" },
        { "raft.serial", "uint64", "Serial" },
        { "raft.sent_ns", "uint64", "Sent at (ns)" },
        { "raft.overdue_ns", "uint64", "Overdue (ns)" },
        { "raft.voters", "uint32", "Voters (bits)" },
        { "raft.offset", "uint32", "Offset in the snapshot" },
        { "raft.total", "uint32", "Size of the snapshot" },
    },
    WIDE_VOTERS = {
        { "raft.voting_nodes", "uint64", "Voting nodes of a cluster with more than 16 (bits)" },
    },
    PROPOSAL = {
        { "batch.member", "uint8", "Proposing member" },
        { "batch.number", "uint64", "Batch" },
    },
    CLOSED = {},
}
local TYPE_BYTES = { uint8 = 1, uint32 = 4, uint64 = 8 }

local cluster = Proto("orrery.cluster", "Orrery Cluster")
declare("cluster", { { "data", "bytes", "Data" }, { "crc", "bytes", "CRC32C" } })
local part_bytes = {} ---@type table<string, integer>
for part, rows in pairs(CLUSTER_PARTS) do
    declare("cluster", rows)
    part_bytes[part] = 0
    for _, row in ipairs(rows) do
        part_bytes[part] = part_bytes[part] + TYPE_BYTES[row[2]]
    end
end

---@param reader Reader
---@param part string
local function show_part(reader, part)
    for _, row in ipairs(CLUSTER_PARTS[part]) do
        local is_wide = row[1] == "raft.voters" and (reader:peek(1) or 0) >= 0x80
        reader:take(row[1], TYPE_BYTES[row[2]])
        if is_wide then
            show_part(reader, "WIDE_VOTERS")
        end
    end
end

---Returns whether a datagram of this kind can have a body of this length.
---@param kind string
---@param length integer
---@return boolean
local function fits_kind(kind, length)
    local rest = length - part_bytes[kind]
    if kind == "RAFT" or kind == "PROPOSAL" then
        return rest >= 0
    end
    return rest == 0 or (kind == "HEARTBEAT" and rest == part_bytes.LEASE)
end

---@param member integer
---@return string
local function member_name(member)
    if member == CLUSTER_WITNESS then
        return "witness"
    end
    return "member " .. (member > CLUSTER_WITNESS and member - 1 or member)
end

---A datagram is Orrery's if its CRC is right, or if its cluster is known from an earlier one. If
---the CRC was not captured, its header and length decide.
---@param tvb Tvb
---@param pinfo Pinfo
---@param tree TreeItem
---@return boolean
local function dissect_cluster(tvb, pinfo, tree)
    local bytes, body_bytes = bytes_of(tvb), tvb:reported_len() - CLUSTER_HEADER_BYTES - 4
    if #bytes < CLUSTER_HEADER_BYTES or body_bytes < 0 then
        return false
    end
    local version, code, from, to = bytes:byte(1, 4)
    local kind, id = version == VERSIONS.MEMBERS_WIRE and CLUSTER_KINDS[code], number_at(bytes, 4, 4)
    local fits = kind and fits_kind(kind, body_bytes) and from ~= to and
        math.max(from, to) <= CLUSTER_LAST_PEER
    local is_sound = fits
    if #bytes == tvb:reported_len() then
        is_sound = ends_with_crc(crc32c, bytes)
    end
    if is_sound then
        clusters[id] = clusters[id] or pinfo.number
    elseif (clusters[id] or math.huge) > pinfo.number then
        return false
    end

    local reader = Reader.new(cluster, tvb, bytes, tree, 0, #bytes)
    local summary = kind or "Unknown"
    show_part(reader, "HEADER")
    if not is_sound or (kind and not fits) then
        reader:malformed("The CRC, the length or a member is wrong")
    elseif not kind or (kind == "RAFT" and not RAFT_TYPES[reader:peek(1) or 0]) then
        reader.tree:add_proto_expert_info(experts.unknown)
    else
        if kind == "RAFT" and reader:peek(1) then
            summary = "RAFT " .. RAFT_TYPES[reader:peek(1)]
        end
        show_part(reader, kind)
        if kind == "HEARTBEAT" and body_bytes > part_bytes.HEARTBEAT then
            show_part(reader, "LEASE")
            summary = "HEARTBEAT with lease"
        end
        reader:data(CLUSTER_HEADER_BYTES + body_bytes - reader.at)
        reader:take("crc", 4)
    end
    announce(pinfo, "Orrery cluster",
        string.format("%s, %s to %s", summary, member_name(from), member_name(to)))
    return true
end

register(cluster, "udp.port",
    { PORTS.MEMBERS_PORT, PORTS.MONITORS_PORT, PORTS.MEMBERS_SHARE_PORT }, dissect_cluster)

local pool = Proto("orrery.pool", "Orrery Pool Heartbeat")
declare("pool", { { "state", "uint8", "State", POOL_BEATS }, { "booted", "uint64", "Booted at" } })

register(pool, "udp.port", { PORTS.POOL_PORT }, function(tvb, pinfo, tree)
    local bytes = bytes_of(tvb)
    local state = POOL_BEATS[bytes:byte(1) or 0]
    if not state or tvb:reported_len() ~= 9 or pinfo.src_port ~= pinfo.dst_port then
        return false
    end
    local reader = Reader.new(pool, tvb, bytes, tree, 0, #bytes)
    reader:take("state", 1)
    reader:take("booted", 8)
    announce(pinfo, "Orrery pool", "Heartbeat " .. state)
    return true
end)

---- Replicas ------------------------------------------------------------------------------------
-- Port 80 stays with Wireshark's HTTP dissector, which reassembles the bodies and offers them to
-- dissect_replica_body. It does not offer the heads, so those are read from the frame afterwards.

local REPLICA_OPS = {
    "STATUS", "NOTIFY", "OPEN", "DIGESTS", "CHANGES", "COMMIT", "CHECK", "TAKE_OVER",
}
local REPLICA_HEADERS = {
    "Site", "Life", "Disks", "Base", "Transfer", "Position", "Cut", "Keep", "Consistent", "Request",
    "Reverse", "Role", "Running", "Imported", "Sizes", "Dropped", "Version", "Claim0", "Claim1",
    "Claim2", "Cause", "Checksum",
}
local CHUNK_HEAD_BYTES, CHUNK_ENTRY_BYTES, CHUNK_PAGES_MAX = 18, 14, 256

local replica = Proto("orrery.replica", "Orrery Replica")
declare("replica", {
    { "op", "uint8", "Operation", REPLICA_OPS },
    { "vm", "string", "VM" },
    { "status", "uint16", "Status" },
    { "pages", "uint16", "Pages of the chunk" },
    { "from", "uint64", "Position before the chunk" },
    { "to", "uint64", "Position after the chunk" },
    { "page", "uint64", "Page" },
    { "crc", "bytes", "CRC-32" },
    { "data", "bytes", "Data" },
    { "digests.end", "uint64", "First page that is not covered" },
    { "digests.first", "uint64", "First page of a run" },
    { "digests.pages", "uint32", "Pages of the run" },
})
local is_replica_header = {} ---@type table<string, boolean>
for _, name in ipairs(REPLICA_HEADERS) do
    is_replica_header[name] = true
    declare("replica", { { name:lower(), "uint64", name } })
end
local op_of_path = {} ---@type table<string, integer>
for code, name in ipairs(REPLICA_OPS) do
    op_of_path[name:lower():gsub("_", "-")] = code
end

---@param pinfo Pinfo
---@return boolean
local function has_replica_port(pinfo)
    return pinfo.src_port == PORTS.REPLICA_PORT or pinfo.dst_port == PORTS.REPLICA_PORT
end

---Returns the length of the chunk of pages at `at`, or nil if there is none with a right CRC.
---@param bytes string
---@param at integer
---@return integer?
local function measure_chunk(bytes, at)
    local count = number_at(bytes, at, 2) or math.huge
    local length = CHUNK_HEAD_BYTES + count * CHUNK_ENTRY_BYTES + 4
    if count > CHUNK_PAGES_MAX or at + length > #bytes or
        not ends_with_crc(crc32, bytes:sub(at + 1, at + length)) then
        return nil
    end
    for i = 1, count do
        length = length + number_at(bytes, at + CHUNK_HEAD_BYTES + i * CHUNK_ENTRY_BYTES - 2, 2)
    end
    return length
end

---Returns how many bytes each page has in a list of digests, or nil if the bytes are no such list.
---@param bytes string
---@return integer?
local function measure_digests(bytes)
    for _, digest_bytes in ipairs({ 4, 20 }) do
        local at = 8
        while at + 12 <= #bytes - 4 do
            at = at + 12 + number_at(bytes, at + 8, 4) * digest_bytes
        end
        if at == #bytes - 4 and ends_with_crc(crc32, bytes) then
            return digest_bytes
        end
    end
end

---Shows the chunks of a body, and returns a summary.
---@param tvb Tvb
---@param bytes string
---@param tree TreeItem
---@return string
local function show_chunks(tvb, bytes, tree)
    local at, pages = 0, 0
    while at < #bytes do
        local length = measure_chunk(bytes, at)
        local reader = Reader.new(replica, tvb, bytes, tree, at, length or #bytes)
        if not length then
            reader:malformed("The table of a chunk is damaged")
            break
        end
        local count = reader:take("pages", 2)
        reader:take("from", 8)
        reader:take("to", 8)
        for _ = 1, count do
            reader:take("page", 8)
            reader.at = reader.at + CHUNK_ENTRY_BYTES - 8
        end
        reader:take("crc", 4)
        reader:data()
        at, pages = at + length, pages + count
    end
    return string.format("Changes (%d pages)", pages)
end

---Shows a list of digests, and returns a summary.
---@param reader Reader
---@param digest_bytes integer
---@return string
local function show_digests(reader, digest_bytes)
    local pages = 0
    reader:take("digests.end", 8)
    while reader.at < reader.stop - 4 do
        reader:take("digests.first", 8)
        local count = reader:take("digests.pages", 4)
        reader:data(count * digest_bytes)
        pages = pages + count
    end
    reader:take("crc", 4)
    return string.format("Digests (%d pages)", pages)
end

---@param tvb Tvb
---@param pinfo Pinfo
---@param tree TreeItem
---@return boolean
local function dissect_replica_body(tvb, pinfo, tree)
    if not has_replica_port(pinfo) then
        return false
    end
    local bytes = bytes_of(tvb)
    local is_request = pinfo.dst_port == PORTS.REPLICA_PORT
    local digest_bytes = not is_request and measure_digests(bytes)
    if digest_bytes then
        local reader = Reader.new(replica, tvb, bytes, tree, 0, #bytes)
        announce(pinfo, "Orrery replica", show_digests(reader, digest_bytes))
    elseif is_request and measure_chunk(bytes, 0) then
        announce(pinfo, "Orrery replica", show_chunks(tvb, bytes, tree))
    else
        return false
    end
    return true
end

---Reads the head of a request or an answer, if a frame has the beginning of one.
---@param tvb Tvb The whole frame.
---@param pinfo Pinfo
---@param tree TreeItem
---@return integer
function replica.dissector(tvb, pinfo, tree)
    local bytes = has_replica_port(pinfo) and bytes_of(tvb) or ""
    if not bytes:find("HTTP/1.1", 1, true) then
        return 0
    end
    local start, _, vm, path = bytes:find(" /replica/([!-.0-~]+)/([%l-]+) HTTP/1%.1\r\n")
    local op, status = op_of_path[path or ""], nil
    if not op then
        start, _, status = bytes:find("HTTP/1%.1 (%d%d%d) ")
    end
    local _, stop = bytes:find("\r\n\r\n", start, true)
    local head = start and bytes:sub(start, stop) or ""
    local is_cut = not stop and #bytes < tvb:reported_len()
    if not head:find("\r\nReplica-Checksum: ", 1, true) and
        not (is_cut and (op or head:find("\r\nReplica-", 1, true))) then
        return 0
    end

    local reader = Reader.new(replica, tvb, bytes, tree, start - 1, #head)
    if op then
        reader:derive("op", op)
        reader:derive("vm", vm)
    else
        reader:derive("status", tonumber(status))
    end
    for at, name, digits in head:gmatch("\n()Replica%-(%w+): (%d+)\r") do
        local field = fields["replica." .. name:lower()]
        if is_replica_header[name] then
            local value = UInt64.new(0)
            for digit in digits:gmatch(".") do
                value = value * 10 + tonumber(digit)
            end
            reader.tree:add(field, tvb(start + at - 2, #"Replica-: " + #name + #digits), value)
        end
        if not is_replica_header[name] or
            (name == "Version" and tonumber(digits) > VERSIONS.REPLICA) then
            reader.tree:add_proto_expert_info(experts.unknown)
        end
    end
    announce(pinfo, "Orrery replica", op and REPLICA_OPS[op] .. " " .. vm or "Answer " .. status)
    return #bytes
end

register(Proto("orrery.replica_body", "Orrery Replica Body"), "media_type",
    { "application/octet-stream" }, dissect_replica_body)
register_postdissector(replica)

orrery.fields = fields
orrery.experts = experts
