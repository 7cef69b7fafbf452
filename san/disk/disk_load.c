#include "san/disk/disk_load.h"

#include "san/disk/disk_private.h"

__extension__ typedef unsigned __int128 wide;

sim_time disk_load_ns(const struct disk_model *model, const struct disk_statistics *work)
{
    if (model->rpm > 0) {
        return work->busy_ns;
    }
    wide by_requests = ((wide)work->reads + work->writes) * (uint64_t)model->command_ns;
    wide by_bytes = ((wide)work->read_bytes * SIM_S / model->read_rate) +
                    ((wide)work->written_bytes * SIM_S / model->write_rate);
    wide load = by_requests > by_bytes ? by_requests : by_bytes;
    return load < (uint64_t)work->busy_ns ? (sim_time)load : work->busy_ns;
}

const struct disk_model *disk_model_of(const struct disk *disk)
{
    return disk->options.model;
}
