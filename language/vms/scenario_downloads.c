#include "language/vms/scenario_downloads.h"

#include "language/vms/scenario_vms.h"

bool scenario_prepares_image(const struct scenario *scenario, const struct scenario_image *image)
{
    bool does = false;
    for (uint32_t vm = 0; vm < scenario->vm_count; vm++) {
        does |= scenario->vms[vm].guest.image == image && scenario_prepares_vm(scenario, vm);
    }
    return does;
}

bool scenario_has_downloads(const struct scenario *scenario)
{
    const struct scenario_prepare *prepare = &scenario->prepare;
    bool has = prepare->download_count + prepare->repository_count + prepare->package_count > 0;
    for (uint32_t i = 0; i < scenario->image_count; i++) {
        const struct scenario_image *image = &scenario->images[i];
        has |= image->repository_count + image->deb_count > 0 &&
               scenario_prepares_image(scenario, image);
    }
    return has;
}

bool scenario_offers_packages(const struct scenario *scenario, const struct scenario_image *image)
{
    const struct scenario_parts *hosts = &scenario->prepare.hosts;
    bool has_host = false;
    for (uint32_t i = 0; i < hosts->count; i++) {
        has_host |= scenario->vms[hosts->items[i].index].guest.image == image;
    }
    return has_host && image->kind == SCENARIO_DEBIAN && scenario->prepare.package_count > 0;
}
